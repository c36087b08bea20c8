package io.flotilla.copies.storage;

import java.io.IOException;
import java.io.InputStream;

/** A storage whose files are written with one encoding. Any thread. */
public record Place(Storage storage, Encoding encoding) {
  /** The directory {@code name} in this one. */
  public Place child(String name) {
    return new Place(storage.child(name), encoding);
  }

  /** Begins a file, which is compressed and encrypted as the encoding says. */
  public Upload create(String name) throws IOException {
    Upload stored = storage.create(name);
    try {
      return encoding.encode(stored, name);
    } catch (IOException failure) {
      stored.close();
      throw failure;
    }
  }

  /**
   * Reads a file, compressed or not. Reading throws {@link DamagedFile} where the encoding shows
   * it.
   *
   * @throws WrongEncryptionKey unless the file was written with this encoding's key, or both have
   *     none
   */
  public InputStream open(String name) throws IOException {
    InputStream stored = storage.open(name);
    try {
      return encoding.decode(stored, name, storage.path(name));
    } catch (IOException failure) {
      stored.close();
      throw failure;
    }
  }

  /** Writes a small file. */
  public void write(String name, byte[] content) throws IOException {
    try (Upload file = create(name)) {
      file.write(content);
      file.finish();
    }
  }

  /** Reads a small file. */
  public byte[] read(String name) throws IOException {
    try (InputStream file = open(name)) {
      return file.readAllBytes();
    }
  }

  @Override
  public String toString() {
    return storage.toString();
  }
}
