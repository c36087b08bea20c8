package io.flotilla.bench.measure;

import io.flotilla.bench.load.Target;
import java.nio.file.Path;

/** A store with one directory, which can be stopped and started again. */
interface DiskStore {
  Path directory();

  /** The process that reads and writes the directory now. */
  long pid();

  /** It may change with each start. */
  Target client();

  /** Returns when the store serves. */
  void start() throws Exception;

  /** Stops it as a crash does. */
  void stop() throws Exception;
}
