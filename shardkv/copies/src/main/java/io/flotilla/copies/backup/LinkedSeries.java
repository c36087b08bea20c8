package io.flotilla.copies.backup;

import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.storage.Directory;
import io.flotilla.copies.storage.Place;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A series in a directory. Its backups share files through hard links, so each stands alone. A
 * backup has its name only while all its files are there, and a lock keeps a second writer out.
 */
final class LinkedSeries extends BackupSeries {
  private final Directory directory;
  private final Place partial;
  private final Closeable lock;

  LinkedSeries(Place parent, Directory directory, CopySeams seams) throws IOException {
    super(parent, seams);
    this.directory = directory;
    this.partial = parent.child(PARTIAL);
    this.lock =
        directory
            .tryLock()
            .orElseThrow(
                () -> CopyFailure.unavailable("%s: another backup is running there", directory));
  }

  @Override
  BackupWriter begin(Optional<SavedBackup> base) throws IOException {
    partial.storage().deleteAll();
    return new BackupWriter(partial, BackupWriter.PREFIX, base, seams);
  }

  @Override
  Place home(boolean isGood) {
    return partial;
  }

  @Override
  String commit(boolean isGood) throws IOException {
    String name = nextName(isGood);
    directory.rename(PARTIAL, name);
    return name;
  }

  @Override
  void delete(String name) throws IOException {
    directory.rename(name, PARTIAL);
    partial.storage().deleteAll();
  }

  /** A file goes with its last link. */
  @Override
  void sweep(List<String> kept) {}

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
