package io.flotilla.deploy.server.log;

import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * A log file that is reopened after it was moved or deleted, as by log rotation. Lines written to a
 * deleted file would be lost. Any thread.
 */
final class LogFile<E> extends RollingFileAppender<E> {
  /** The file that is written to; empty if the system has no identity for files. */
  private Optional<Object> open = Optional.empty();

  @Override
  public void openFile(String name) throws IOException {
    streamWriteLock.lock();
    try {
      super.openFile(name);
      open = identity(name);
    } finally {
      streamWriteLock.unlock();
    }
  }

  @Override
  protected void subAppend(E event) {
    streamWriteLock.lock();
    try {
      if (!open.equals(identity(getFile()))) {
        openFile(getFile());
      }
    } catch (IOException refused) {
      addError("cannot open " + getFile(), refused);
    } finally {
      streamWriteLock.unlock();
    }
    super.subAppend(event);
  }

  private static Optional<Object> identity(String name) {
    try {
      return Optional.ofNullable(
          Files.readAttributes(Path.of(name), BasicFileAttributes.class).fileKey());
    } catch (IOException gone) {
      return Optional.empty();
    }
  }
}
