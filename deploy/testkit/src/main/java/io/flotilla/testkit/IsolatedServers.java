package io.flotilla.testkit;

import io.flotilla.embedded.loader.ServerClass;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Calls an {@code EmbeddedCluster} in the class loader of the servers. */
final class IsolatedServers {
  private static final ServerClass CLUSTER =
      new ServerClass("io.flotilla.deploy.hosted.EmbeddedCluster");

  private final Object cluster = call("start", type -> type.getMethod("open").invoke(null));

  List<String> endpoints() {
    Object found = call("list its nodes", type -> type.getMethod("endpoints").invoke(cluster));
    return ((List<?>) found).stream().map(String.class::cast).toList();
  }

  void bootstrap() {
    call("bootstrap", type -> type.getMethod("bootstrap").invoke(cluster));
  }

  void kill(int node) {
    call("kill node " + node, type -> type.getMethod("kill", int.class).invoke(cluster, node));
  }

  void restart(int node) {
    call(
        "restart node " + node, type -> type.getMethod("restart", int.class).invoke(cluster, node));
  }

  void close() {
    call("stop", type -> type.getMethod("close").invoke(cluster));
  }

  private static Object call(String action, ServerClass.Call<Object> call) {
    try {
      return CLUSTER.call(call);
    } catch (CompletionException failure) {
      Throwable cause = failure.getCause();
      throw new IllegalStateException("the test cluster cannot " + action + ": " + cause, cause);
    }
  }
}
