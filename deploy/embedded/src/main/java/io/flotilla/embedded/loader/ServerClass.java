package io.flotilla.embedded.loader;

import io.flotilla.base.runtime.ParkingFuture;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Calls a class of the server by reflection. Only types of the JDK can pass. Thread-safe.
 *
 * <p>Each call runs on a thread of its own. Libraries find their services through its context class
 * loader, and the servers' threads inherit that. On the application's thread, an interrupt would
 * close the node's files, and a library's thread-locals would keep the server from being unloaded.
 */
public final class ServerClass {
  private final String name;

  /** What to do with the class. */
  public interface Call<T> {
    T on(Class<?> type) throws ReflectiveOperationException;
  }

  public ServerClass(String name) {
    this.name = name;
  }

  /**
   * Waits for the call, also if the caller is interrupted.
   *
   * @throws CompletionException with what the server has thrown as its cause
   */
  public <T> T call(Call<T> call) {
    CompletableFuture<T> result = new ParkingFuture<>();
    Runnable work =
        () -> {
          try {
            ClassLoader servers = ServerLoader.get();
            Thread.currentThread().setContextClassLoader(servers);
            result.complete(call.on(servers.loadClass(name)));
          } catch (InvocationTargetException thrown) {
            result.completeExceptionally(thrown.getCause());
          } catch (IOException | ReflectiveOperationException | RuntimeException | Error failure) {
            result.completeExceptionally(failure);
          }
        };
    Thread thread = new Thread(null, work, "flotilla-call", 0, /* inheritThreadLocals= */ false);
    thread.setDaemon(true);
    thread.start();
    return result.join();
  }
}
