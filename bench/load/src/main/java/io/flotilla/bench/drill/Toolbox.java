package io.flotilla.bench.drill;

import java.io.IOException;
import java.nio.file.Path;

/** What an operator has beside the cluster: the command, a directory, and spare machines. */
public interface Toolbox {
  /** How a command has ended, and what it has printed. */
  record Outcome(int exit, String out, String err) {}

  /** Runs a {@code flotilla} command to its end. Any thread. */
  Outcome flotilla(String... arguments);

  /** The same for a command that runs until its thread is interrupted. It gets no signals. */
  Outcome inBackground(String... arguments);

  /** A directory that is deleted together with the drill's cluster. */
  Path directory();

  /** Starts an empty cluster that ends with the drill, and returns its client address. */
  String newCluster() throws IOException;

  /** Crashes the node of a {@link #newCluster}, and starts it again. */
  void crash(String endpoint) throws IOException;
}
