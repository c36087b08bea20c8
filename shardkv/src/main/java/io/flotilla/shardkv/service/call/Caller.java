package io.flotilla.shardkv.service.call;

import io.flotilla.v1.Outcome;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Receives the outcome of an operation. On the loop. */
@FunctionalInterface
public interface Caller {
  /** A caller that can tell whether its client has gone. */
  static Caller of(Sender sender, Consumer<Outcome> answer, BooleanSupplier isGone) {
    return new Caller() {
      @Override
      public void answer(Outcome outcome) {
        answer.accept(outcome);
      }

      @Override
      public boolean isGone() {
        return isGone.getAsBoolean();
      }

      @Override
      public Sender sender() {
        return sender;
      }
    };
  }

  /** Called exactly once, even if the client has gone. */
  void answer(Outcome outcome);

  /** Whether the client has stopped waiting, so that a read or a call that waits can be dropped. */
  default boolean isGone() {
    return false;
  }

  /** Whose turn the call uses where it must wait. */
  default Sender sender() {
    return Sender.NODE;
  }
}
