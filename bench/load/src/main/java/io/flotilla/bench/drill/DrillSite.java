package io.flotilla.bench.drill;

import io.flotilla.base.tls.Tls;
import io.flotilla.v1.JoinGroup;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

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

  /** What health finds unfit in a user's cluster. {@code unseen} learns what it cannot check. */
  default Optional<String> fault(Consumer<String> unseen) {
    return Optional.empty();
  }

  /** A group that could join under {@code gid}. */
  JoinGroup group(int gid);

  /** The means to stop, start and cut off those nodes. */
  default ServerControl servers() {
    throw new UnsupportedOperationException(
        "a drill cannot control the processes of an existing cluster");
  }

  /** Starts a node that the cluster has never seen, and returns its id when it serves. */
  default int addNode() throws IOException {
    throw new IOException("no node can be added to this cluster");
  }

  /** The means to run commands and further clusters. */
  default Toolbox toolbox() throws IOException {
    throw new IOException("no commands can be run beside this cluster");
  }
}
