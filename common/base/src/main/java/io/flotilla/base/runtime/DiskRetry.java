package io.flotilla.base.runtime;

import java.util.function.Consumer;

/**
 * Repeats work on a file loop until it succeeds or the scope closes. The disk may recover, and
 * waiting loses nothing. Any thread.
 *
 * @param scope where the caller goes on after the work
 * @param onFailure runs on the file loop after each attempt that has failed
 */
public record DiskRetry(Scope scope, EventLoop fileLoop, Runnable onFailure) {
  public static final long PAUSE_NANOS = 1_000_000_000L;

  /** Work with a result. */
  public interface Read<T> {
    T get() throws DiskException;
  }

  /** Work that is harmless to repeat. */
  public interface Change {
    void run() throws DiskException;
  }

  public <T> void read(Read<T> read, Consumer<T> then) {
    fileLoop.execute(() -> {
      try {
        T result = read.get();
        scope.execute(() -> then.accept(result));
      } catch (DiskException failure) {
        onFailure.run();
        scope.schedule(PAUSE_NANOS, () -> read(read, then));
      }
    });
  }

  public void change(Change change, Runnable then) {
    read(
        () -> {
          change.run();
          return then;
        },
        Runnable::run);
  }
}
