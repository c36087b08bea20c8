package io.flotilla.copies.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/** A storage in a file system, which has locks and renames, and links that cost no space. */
public interface Directory extends Storage {
  /** Creates the directory if it is absent, and refuses a path at which there can be none. */
  void prepare();

  /** Takes the directory's lock, unless it is held. It also ends with its process. */
  Optional<Closeable> tryLock() throws IOException;

  /** Gives a directory in this one another name, atomically and durably. */
  void rename(String from, String to) throws IOException;
}
