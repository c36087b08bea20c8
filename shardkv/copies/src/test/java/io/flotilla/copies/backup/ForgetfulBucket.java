package io.flotilla.copies.backup;

import io.flotilla.copies.storage.Storage;
import io.flotilla.copies.storage.Upload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Predicate;

/**
 * A directory that passes for a bucket, and sometimes denies that it has a file.
 *
 * @param isDenied gets the path of each file that is opened, and of each entry of a listing
 */
record ForgetfulBucket(Storage real, Predicate<String> isDenied) implements Storage {
  @Override
  public Storage child(String name) {
    return new ForgetfulBucket(real.child(name), isDenied);
  }

  @Override
  public Storage parent() {
    return new ForgetfulBucket(real.parent(), isDenied);
  }

  @Override
  public Upload create(String name) throws IOException {
    return real.create(name);
  }

  @Override
  public InputStream open(String name, long offset) throws IOException {
    if (isDenied.test(path(name))) {
      throw new NoSuchFileException(path(name));
    }
    return real.open(name, offset);
  }

  @Override
  public List<String> list() throws IOException {
    return real.list().stream().filter(entry -> !isDenied.test(path(entry))).toList();
  }

  @Override
  public void delete(String name) throws IOException {
    real.delete(name);
  }

  @Override
  public void deleteAll() throws IOException {
    real.deleteAll();
  }

  @Override
  public void link(Storage from, String name) throws IOException {
    real.link(from, name);
  }

  @Override
  public void sweep() throws IOException {
    real.sweep();
  }

  @Override
  public String toString() {
    return real.toString();
  }
}
