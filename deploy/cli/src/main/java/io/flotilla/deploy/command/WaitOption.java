package io.flotilla.deploy.command;

import java.util.function.BooleanSupplier;
import picocli.CommandLine.Option;

/** The option of commands that start work in the cluster, and may wait for its end. */
public final class WaitOption {
  private static final long POLL_MILLIS = 100;

  @Option(names = "--wait", description = "Wait until the change has finished, with no timeout.")
  private boolean isGiven;

  public boolean isGiven() {
    return isGiven;
  }

  /** With the option, polls {@code isFinished} until it holds. Without it, returns at once. */
  public void until(BooleanSupplier isFinished) {
    while (isGiven && !isFinished.getAsBoolean()) {
      Await.pause(POLL_MILLIS);
    }
  }
}
