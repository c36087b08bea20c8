package io.flotilla.deploy.command;

import io.flotilla.base.text.Reasons;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/**
 * Turns an argument into a local path. It refuses what would silently name another place than the
 * user means. Messages do not quote the argument, because a URL can hold a password.
 */
public final class TypedPath {
  /** Matches {@code s3://bucket/x}, {@code file:/x} and {@code host:x}, but no time of day. */
  private static final Pattern REMOTE = Pattern.compile("[^/]{2,}:[^0-9]");

  private TypedPath() {}

  /** The path, or the end of the command. */
  public static Path of(String text) {
    problem(text)
        .ifPresent(problem -> {
          throw CommandFailure.usage("%s", problem);
        });
    try {
      Path path = Path.of(text);
      // The JVM resolves relative paths against the decoded name, which is another directory.
      if (!path.isAbsolute() && System.getProperty("user.dir", "").contains("\ufffd")) {
        throw CommandFailure.usage(
            "the working directory's name is not UTF-8; give absolute paths");
      }
      return path;
    } catch (InvalidPathException unfit) {
      throw CommandFailure.usage("the path is not text in the locale's encoding");
    }
  }

  /** The converter of the parser, which adds the option's name to a refusal. */
  public static Path convert(String text) {
    try {
      return of(text);
    } catch (CommandFailure refused) {
      throw new TypeConversionException(Reasons.of(refused));
    }
  }

  private static Optional<String> problem(String text) {
    if (text.isEmpty()) {
      return Optional.of("the path is empty");
    }
    if (text.indexOf('\0') >= 0) {
      return Optional.of("a path cannot hold a zero byte");
    }
    if (text.equals("-")) {
      return Optional.of("give a path, because - for standard input or output does not work here");
    }
    if (text.equals("~") || text.startsWith("~/")) {
      return Optional.of("~ was not expanded, so write the whole path");
    }
    return REMOTE.matcher(text).lookingAt()
        ? Optional.of("give a local path, not a URL (write ./ before a local name with a colon)")
        : Optional.empty();
  }
}
