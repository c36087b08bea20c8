package io.flotilla.testkit;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;

/** Calls an {@code EmbeddedCluster} in the {@link ServerLoader}. */
final class IsolatedServers {
  private static final String CLUSTER = "io.flotilla.deploy.playground.EmbeddedCluster";

  private final Object cluster = call("start", type -> type.getMethod("open").invoke(null));

  private interface Invocation {
    Object on(Class<?> type) throws ReflectiveOperationException;
  }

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

  private static Object call(String action, Invocation invocation) {
    Thread thread = Thread.currentThread();
    ClassLoader ofTest = thread.getContextClassLoader();
    try {
      ClassLoader ofServers = ServerLoader.get();
      // Libraries find their services through it, and the servers' threads inherit it.
      thread.setContextClassLoader(ofServers);
      return invocation.on(ofServers.loadClass(CLUSTER));
    } catch (IOException | ReflectiveOperationException failure) {
      Throwable cause = failure instanceof InvocationTargetException ? failure.getCause() : failure;
      throw new IllegalStateException("the test cluster cannot " + action + ": " + cause, cause);
    } finally {
      thread.setContextClassLoader(ofTest);
    }
  }
}
