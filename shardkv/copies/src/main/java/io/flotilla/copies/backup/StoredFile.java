package io.flotilla.copies.backup;

import io.flotilla.copies.storage.DamagedFile;
import io.flotilla.copies.storage.Place;
import io.flotilla.copies.storage.Upload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;

/**
 * A file of a backup. It is in the backup's own directory, or in the pool: a directory beside it,
 * in which the backups of a series share files where there are no hard links.
 */
record StoredFile(Place place, String name) {
  static final String POOL = "records";

  /** How the name of a file in the pool begins. */
  static final String IN_POOL = "../" + POOL + "/";

  /** The file that the backup at {@code backup} lists as {@code listed}. */
  static StoredFile of(Place backup, String listed) {
    return isPooled(listed)
        ? new StoredFile(
            new Place(backup.storage().parent().child(POOL), backup.encoding()),
            listed.substring(IN_POOL.length()))
        : new StoredFile(backup, listed);
  }

  static boolean isPooled(String listed) {
    return listed.startsWith(IN_POOL);
  }

  Upload create() throws IOException {
    return place.create(name);
  }

  InputStream open() throws IOException {
    try {
      return place.open(name);
    } catch (NoSuchFileException absent) {
      throw new DamagedFile(place.toString(), name + " is missing");
    }
  }

  void delete() throws IOException {
    place.storage().delete(name);
  }

  DamagedFile damaged(String how) {
    return new DamagedFile(place.storage().path(name), how);
  }
}
