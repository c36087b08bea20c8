package io.flotilla.deploy.ctl.placement;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Progress;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.WaitOption;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.v1.PlacedNode;
import io.flotilla.v1.PlacementResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Follows the placement until it is balanced, and shows its progress.
 *
 * @param expected the nodes that must have registered, and must respond
 */
record BalanceWait(Shell shell, AdminClient admin, List<Integer> expected) {
  private static final long POLL_MILLIS = 500;

  /** A server that has just been started registers within this time. */
  static final long ARRIVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Prints what follows from a new replication factor, and with the option also its end. */
  static void afterChange(Shell shell, AdminClient admin, WaitOption wait) {
    PlacementResponse placement = Await.end(admin.placement());
    PlacementText.printSummary(shell.out(), placement);
    if (wait.isGiven() && !placement.getBalanced()) {
      shell.out().flush();
      PlacementText.printSummary(
          shell.out(), new BalanceWait(shell, admin, List.of()).awaitBalance(placement));
    }
  }

  /** Whoever waits expects work. If there is none, the new node may not have registered yet. */
  PlacementResponse awaitArrival(PlacementResponse first) {
    long startNanos = System.nanoTime();
    PlacementResponse placement = first;
    while (placement.getEnabled() && placement.getBalanced()) {
      if (System.nanoTime() - startNanos >= ARRIVAL_NANOS) {
        shell.say(
            "nothing had to move; to wait for a node that has not registered yet, give --node");
        break;
      }
      placement = poll().orElse(placement);
    }
    return placement;
  }

  PlacementResponse awaitBalance(PlacementResponse first) {
    Progress progress = new Progress(shell, "steps");
    PlacementResponse placement = first;
    while (!placement.getBalanced() || absence(placement).isPresent()) {
      if (!placement.getEnabled() || placement.getPaused() || placement.getPausedByCount() > 0) {
        progress.clear();
        throw CommandFailure.of(Exit.NO, "%s", PlacementText.headline(placement));
      }
      String line = absence(placement).orElse(PlacementText.remaining(placement));
      progress.report(() -> line);
      placement = poll().orElse(placement);
    }
    progress.clear();
    return placement;
  }

  /** Names an expected node that cannot take its share yet. */
  private Optional<String> absence(PlacementResponse placement) {
    for (int node : expected) {
      String state =
          placement.getNodesList().stream()
              .filter(each -> each.getNode() == node)
              .map(PlacedNode::getState)
              .findFirst()
              .orElse("not registered");
      if (state.equals("drained")) {
        throw CommandFailure.of(
            Exit.NO, "node %d is drained; run 'ctl drain %d --undo'", node, node);
      }
      if (!state.equals("up")) {
        return Optional.of("node " + node + " is " + state);
      }
    }
    return Optional.empty();
  }

  /** An election in the controller is no reason to stop waiting. */
  private Optional<PlacementResponse> poll() {
    Await.pause(POLL_MILLIS);
    try {
      return Optional.of(Await.end(admin.placement()));
    } catch (FlotillaException failure) {
      if (failure.isDenial()) {
        throw failure;
      }
      shell.say("still waiting: %s", Reasons.of(failure));
      return Optional.empty();
    }
  }
}
