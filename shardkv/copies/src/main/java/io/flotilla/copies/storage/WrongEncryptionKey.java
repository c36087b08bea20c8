package io.flotilla.copies.storage;

import java.io.IOException;

/** A file was written with another key than the given one, or only one of the two has a key. */
public final class WrongEncryptionKey extends IOException {
  private static final long serialVersionUID = 1;

  WrongEncryptionKey(String path, String problem) {
    super(path + ": " + problem);
  }
}
