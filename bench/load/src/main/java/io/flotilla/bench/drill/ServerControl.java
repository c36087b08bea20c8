package io.flotilla.bench.drill;

import java.io.IOException;

/** What a drill can do to the servers of a cluster of its own. Called by one thread. */
public interface ServerControl {
  /** Ends a server at once, as {@code kill -9} does, and returns when it is dead. */
  void kill(int node) throws IOException;

  /** Stops a server gracefully and waits for its exit. */
  void stop(int node) throws IOException;

  /** Deletes all data of a stopped server. */
  void wipe(int node) throws IOException;

  /** Starts a server that has ended. */
  void launch(int node) throws IOException;

  /**
   * Whether a server that was launched serves by now.
   *
   * @throws IOException if it has ended
   */
  boolean isServing(int node) throws IOException;

  /** Returns when a server that was launched serves. */
  void await(int node) throws IOException;

  /** Starts a server that has ended and returns when it serves. */
  default void start(int node) throws IOException {
    launch(node);
    await(node);
  }

  /** Keeps a server from running, as SIGSTOP does; its connections stay open. */
  void freeze(int node) throws IOException;

  /** Resumes a frozen server. */
  void thaw(int node) throws IOException;

  /** From now on nothing that {@code from} sends reaches {@code to}. */
  void cut(int from, int to);

  /** Restores all cut links. */
  void heal();
}
