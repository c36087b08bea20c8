package io.flotilla.copies.archive;

import io.flotilla.copies.storage.Storage;
import io.flotilla.copies.storage.Upload;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Files in memory. It counts its calls, and its process can be killed before or after any change.
 */
final class MemoryStorage implements Storage {
  final Shared shared;
  private final String prefix;

  /** Ends the archiver, as nothing that it catches could. */
  static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  static final class Shared {
    final TreeMap<String, byte[]> files = new TreeMap<>();
    long calls;
    long killAt = -1;
    boolean losesUploads;

    void call() {
      if (++calls == killAt) {
        throw new Killed();
      }
    }
  }

  MemoryStorage() {
    this(new Shared(), "");
  }

  private MemoryStorage(Shared shared, String prefix) {
    this.shared = shared;
    this.prefix = prefix;
  }

  @Override
  public Storage child(String name) {
    return new MemoryStorage(shared, prefix + name + "/");
  }

  @Override
  public Upload create(String name) {
    shared.call();
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    return new Upload() {
      @Override
      public void write(byte[] bytes, int offset, int length) {
        content.write(bytes, offset, length);
      }

      @Override
      public void finish() throws IOException {
        shared.call();
        if (shared.losesUploads) {
          throw new NoSuchFileException(name);
        }
        if (shared.files.putIfAbsent(prefix + name, content.toByteArray()) != null) {
          throw new FileAlreadyExistsException(name);
        }
        shared.call();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public InputStream open(String name, long offset) throws IOException {
    shared.call();
    byte[] content = shared.files.get(prefix + name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    return new ByteArrayInputStream(content, (int) offset, content.length);
  }

  @Override
  public List<String> list() {
    shared.call();
    return below().keySet().stream()
        .map(path -> path.substring(prefix.length()).split("/"))
        .map(names -> names[0])
        .distinct()
        .toList();
  }

  @Override
  public void delete(String name) {
    shared.call();
    shared.files.remove(prefix + name);
  }

  @Override
  public void deleteAll() {
    shared.call();
    below().clear();
  }

  @Override
  public void sweep() {}

  @Override
  public Storage parent() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void link(Storage from, String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String toString() {
    return "memory/" + prefix.replaceAll("/$", "");
  }

  private SortedMap<String, byte[]> below() {
    return shared.files.subMap(prefix, prefix + Character.MAX_VALUE);
  }
}
