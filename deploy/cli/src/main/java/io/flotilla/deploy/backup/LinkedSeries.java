package io.flotilla.deploy.backup;

import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.storage.Place;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * A series in a directory. Its backups share files through hard links, so each stands alone. A
 * backup has its name only while all its files are there, and a lock keeps a second writer out.
 */
final class LinkedSeries extends BackupSeries {
  private final Path directory;
  private final Place partial;
  private final FileChannel lock;

  LinkedSeries(Place parent, Path directory) throws IOException {
    super(parent);
    this.directory = directory;
    this.partial = parent.child(PARTIAL);
    this.lock =
        FileChannel.open(
            directory.resolve(".flotilla-lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE);
    if (!tryLock()) {
      lock.close();
      throw CommandFailure.of(Exit.UNAVAILABLE, "%s: another backup is running there", directory);
    }
  }

  @Override
  BackupWriter begin(Optional<SavedBackup> base) throws IOException {
    partial.storage().deleteAll();
    return new BackupWriter(partial, BackupWriter.PREFIX, base);
  }

  @Override
  Place home(boolean isGood) {
    return partial;
  }

  @Override
  Place commit(boolean isGood) throws IOException {
    String name = nextName(isGood);
    Files.move(directory.resolve(PARTIAL), directory.resolve(name));
    // The new backup must be durable before an old one is deleted.
    try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
      names.force(true);
    }
    return parent.child(name);
  }

  @Override
  void delete(String name) throws IOException {
    Files.move(directory.resolve(name), directory.resolve(PARTIAL));
    partial.storage().deleteAll();
  }

  /** A file goes with its last link. */
  @Override
  void sweep() {}

  @Override
  public void close() throws IOException {
    lock.close();
  }

  private boolean tryLock() throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }
}
