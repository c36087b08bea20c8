package io.flotilla.deploy.config;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/** Checks the path of a data directory, which need not exist yet. */
final class DataDirectory {
  private DataDirectory() {}

  /**
   * @param name what the messages call the directory
   * @param found the setting that contains {@code text}
   */
  static Path read(String name, Setting found, String text) throws ConfigException {
    if (text.isBlank()) {
      throw found.wrong("%s is empty", name);
    }
    Path dir = path(name, found, text);
    if (!dir.isAbsolute()) {
      throw found.wrong("%s must be an absolute path, not '%s'", name, dir);
    }
    if (Files.isSymbolicLink(dir)) {
      throw found.wrong("%s %s is a symbolic link; name the directory itself", name, dir);
    }
    if (Files.exists(dir) && !Files.isDirectory(dir)) {
      throw found.wrong("%s %s is not a directory", name, dir);
    }
    if (!Files.isWritable(existing(dir))) {
      throw found.wrong("%s %s is not writable", name, dir);
    }
    return dir;
  }

  /** The directory, or its nearest parent that exists. */
  static Path existing(Path dir) {
    Path existing = dir;
    while (!Files.exists(existing)) {
      existing = Optional.ofNullable(existing.getParent()).orElse(Path.of("/"));
    }
    return existing;
  }

  private static Path path(String name, Setting found, String text) throws ConfigException {
    try {
      Path path = Path.of(text);
      // The JVM replaces bytes of a variable that it cannot decode: that is another directory.
      if (text.contains("\ufffd") && !Files.exists(path)) {
        throw found.wrong("%s has bytes that are not UTF-8", name);
      }
      return path;
    } catch (InvalidPathException invalid) {
      throw found.wrong("%s must be a path in UTF-8: %s", name, invalid.getReason());
    }
  }
}
