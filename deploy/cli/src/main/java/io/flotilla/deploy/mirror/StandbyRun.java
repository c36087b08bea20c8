package io.flotilla.deploy.mirror;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.mirror.StandbyRefusal;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;

/** Runs a mirror or a change of roles as a command. */
final class StandbyRun {
  private StandbyRun() {}

  /** Runs a change of roles, which {@code command} continues if it fails. */
  static void toEnd(String change, String command, Runnable work) {
    try {
      if (!ends(work)) {
        throw CommandFailure.of(Exit.UNKNOWN, "interrupted; run %s again", command);
      }
    } catch (FlotillaException failure) {
      if (Exit.of(failure.code()) == Exit.USAGE) {
        throw failure;
      }
      throw CommandFailure.of(
          Exit.afterAnEffect(Exit.of(failure.code())),
          "the %s is not finished: %s; run %s again",
          change,
          ofOneCall(Reasons.of(failure)),
          command);
    }
  }

  /** The failure of one call says nothing about the effects of the calls before it. */
  static String ofOneCall(String reason) {
    return reason.replace("; nothing was changed", "");
  }

  /** Returns false if this thread was interrupted. */
  static boolean ends(Runnable work) {
    try {
      work.run();
      return true;
    } catch (StandbyRefusal refusal) {
      throw CommandFailure.of(Exit.NO, "%s", ofOneCall(Reasons.of(refusal)));
    } catch (CommandFailure failure) {
      if (!Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      return false;
    }
  }
}
