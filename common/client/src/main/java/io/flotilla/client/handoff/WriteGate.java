package io.flotilla.client.handoff;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Knows whether a call that writes only at its end, if at all, may have written. Whoever ends the
 * call from outside shuts the gate, so no write can follow a failure that denies one. Any thread.
 */
public final class WriteGate {
  private enum State {
    OPEN,
    PASSED,
    SHUT
  }

  private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);

  /** Whether a write may be sent. If not, the call is being failed. */
  public boolean pass() {
    return state.compareAndSet(State.OPEN, State.PASSED);
  }

  /** The write that has passed is known to have had no effect. */
  public void passedInVain() {
    state.compareAndSet(State.PASSED, State.OPEN);
  }

  /** Lets no write pass, unless one has. Returns whether one has. */
  public boolean shutUnlessPassed() {
    return state.updateAndGet(WriteGate::afterShutting) == State.PASSED;
  }

  private static State afterShutting(State before) {
    return before == State.PASSED ? before : State.SHUT;
  }
}
