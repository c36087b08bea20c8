package io.flotilla.bench.drill;

import io.flotilla.base.tls.Tls;
import io.flotilla.v1.JoinGroup;
import java.io.IOException;
import java.util.List;

/** The cluster that a drill runs on. Called by one thread. */
public interface DrillSite {
  /** Client addresses. */
  List<String> endpoints();

  /** The addresses of one face of the Redis port; empty if the nodes have none. */
  default List<String> redis(boolean isCluster) {
    return List.of();
  }

  /** How clients secure their connections. */
  default Tls tls() {
    return Tls.NONE;
  }

  /** Ids of the nodes that the drill may stop and start; empty for an external cluster. */
  List<Integer> nodes();

  /** A group that could join under {@code gid}. */
  JoinGroup group(int gid);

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

  /** Starts a node that the cluster has never seen, and returns its id when it serves. */
  default int addNode() throws IOException {
    throw new IOException("no node can be added to this cluster");
  }

  /** The means to run commands and further clusters. */
  default Toolbox toolbox() throws IOException {
    throw new IOException("no commands can be run beside this cluster");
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
