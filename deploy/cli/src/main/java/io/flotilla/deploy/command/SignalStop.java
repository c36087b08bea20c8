package io.flotilla.deploy.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jline.utils.Signals;

/**
 * Runs a stop action on INT, TERM or HUP, and exits with a given code. Closing restores the
 * previous handlers. Any thread.
 *
 * <p>A shutdown hook could set the exit code only by halting. That would cut off other hooks and
 * leave flight recordings empty.
 */
public final class SignalStop implements AutoCloseable {
  private static final List<String> STOPS = List.of("INT", "TERM");
  private static final String HANG_UP = "HUP";

  private final Shell shell;
  private final Runnable stop;
  private final int exit;
  private final AtomicBoolean isStopping = new AtomicBoolean();
  private final Map<String, Object> before = new LinkedHashMap<>();

  /** Exits with code 0 after a signal. Inactive until armed. */
  public SignalStop(Shell shell, Runnable stop) {
    this(shell, stop, Exit.DONE);
  }

  /**
   * Does nothing before it is armed.
   *
   * @param exit code of the process that was stopped
   */
  public SignalStop(Shell shell, Runnable stop, int exit) {
    this.shell = shell;
    this.stop = stop;
    this.exit = exit;
  }

  /** Installs the signal handlers. */
  public void arm() {
    armService();
    handle(HANG_UP, this::end);
  }

  /**
   * Like {@link #arm}, but ignores HUP, so that a service survives a closed terminal or log
   * rotation.
   */
  public void armService() {
    handle(HANG_UP, () -> {});
    STOPS.forEach(each -> handle(each, this::end));
  }

  @Override
  public void close() {
    if (isStopping.get()) {
      // The signal handler ends the process. Do not report errors that its closing causes.
      sleepForEver();
    }
    before.forEach(Signals::unregister);
  }

  private void handle(String signal, Runnable action) {
    Object earlier = Signals.register(signal, action);
    if (earlier != null) {
      before.putIfAbsent(signal, earlier);
    }
  }

  private void end() {
    if (isStopping.compareAndSet(false, true)) {
      try {
        stop.run();
        shell.out().flush();
      } finally {
        System.exit(exit);
      }
    }
  }

  /** Leaves the end of the process to a signal. */
  public static void sleepForEver() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
