package io.flotilla.deploy.server.os;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file that exists while a node runs, so that the next start notices a crash. A last line
 * in a log could not tell that, because a full disk does not take it. One thread.
 */
public final class CrashMarker {
  private static final Logger LOG = LoggerFactory.getLogger(CrashMarker.class);

  private final Path logs;
  private final Path file;
  private boolean isOwned;

  public CrashMarker(Path logs) {
    this.logs = logs;
    this.file = logs.resolve("running");
  }

  /** Returns whether the previous run left its mark. Call it once the directory is locked. */
  public boolean set() {
    isOwned = true;
    try {
      Files.createDirectories(logs);
      Files.createFile(file);
    } catch (FileAlreadyExistsException left) {
      return Files.exists(file);
    } catch (IOException refused) {
      LOG.warn("cannot create {}: {}", file, refused.toString());
    }
    return false;
  }

  /** Leaves the mark behind, as a killed process does. */
  public void abandon() {
    isOwned = false;
  }

  public void clear() {
    try {
      if (isOwned) {
        Files.deleteIfExists(file);
      }
    } catch (IOException refused) {
      LOG.warn("cannot delete {}: {}", file, refused.toString());
    }
  }
}
