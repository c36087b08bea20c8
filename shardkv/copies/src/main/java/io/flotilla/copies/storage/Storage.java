package io.flotilla.copies.storage;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * A tree of files that are written once, whole or not at all. A directory appears with its first
 * file. Any thread.
 */
public interface Storage {

  /** The directory {@code name} in this one. */
  Storage child(String name);

  /** The directory that holds this one. The top is its own parent. */
  Storage parent();

  /** Begins a file. */
  Upload create(String name) throws IOException;

  /**
   * Reads a file from {@code offset} on, which is 0 or less than its size.
   *
   * @throws java.nio.file.NoSuchFileException if it is absent
   */
  InputStream open(String name, long offset) throws IOException;

  /** Reads a whole file. */
  default InputStream open(String name) throws IOException {
    return open(name, 0);
  }

  /** The sorted names of the finished files and the directories in this directory. */
  List<String> list() throws IOException;

  /** Deletes a file, if it exists. */
  void delete(String name) throws IOException;

  /** Deletes this directory with all that is in it, unfinished uploads included. */
  void deleteAll() throws IOException;

  /** Gives this directory the file {@code name} of another, as cheaply as the two allow. */
  void link(Storage from, String name) throws IOException;

  /** Removes the uploads below this directory that a killed process began over a day ago. */
  void sweep() throws IOException;

  /** The path or URL of a file, for messages. */
  default String path(String name) {
    return child(name).toString();
  }
}
