package io.flotilla.deploy.server;

import io.flotilla.base.runtime.EventLoop;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Notices that a running node could not start again. It serves from open files and from the
 * certificate in its memory, so only its next restart would show that, and a rolling restart would
 * show it on one node after the other. Owned by the loop.
 *
 * <p>It only reports. The running process may hold the last copy of what was deleted.
 */
final class StartCheck {
  private static final long EVERY_NANOS = 5_000_000_000L;

  private final EventLoop loop;
  private final Consumer<Consumer<Optional<String>>> look;
  private final Consumer<String> onChange;
  private boolean wasFaulty;
  private String reported = "";

  /**
   * @param look finds the first fault of the files, and answers on the loop
   * @param onChange gets each new fault, and the empty string when there is none any more
   */
  StartCheck(EventLoop loop, Consumer<Consumer<Optional<String>>> look, Consumer<String> onChange) {
    this.loop = loop;
    this.look = look;
    this.onChange = onChange;
  }

  /** Checks for as long as the loop runs. */
  void start() {
    loop.schedule(EVERY_NANOS, () -> look.accept(this::found));
  }

  /** A fault must be seen twice, because a renewal replaces a certificate and its key in turn. */
  private void found(Optional<String> fault) {
    String lasting = wasFaulty ? fault.orElse("") : "";
    wasFaulty = fault.isPresent();
    if (!lasting.equals(reported)) {
      reported = lasting;
      onChange.accept(lasting);
    }
    start();
  }
}
