package io.flotilla.deploy.ctl.placement;

import io.flotilla.bench.drill.StallDetector;
import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Shell;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reports stalled moves to a waiting user, who may have to start a node. One thread. */
final class StallReporter {
  private static final long TELL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Shell shell;
  private final AdminClient admin;
  private StallDetector standstill = new StallDetector(System.nanoTime());

  private long askedNanos = System.nanoTime();
  private List<Integer> silent = List.of();

  StallReporter(Shell shell, AdminClient admin) {
    this.shell = shell;
    this.admin = admin;
  }

  /** Polls the controller, names silent nodes, and reports every minute without progress. */
  void look() {
    standstill.saw(Await.end(admin.moves(false)), System.nanoTime());
    long now = System.nanoTime();
    if (standstill.nanos(now) >= ASK_NANOS && now - askedNanos >= ASK_NANOS) {
      askedNanos = now;
      nameSilentNodes();
    }
    if (standstill.nanos(now) >= TELL_NANOS) {
      shell.say("still waiting: %s", standstill.text());
      standstill = new StallDetector(now);
    }
  }

  /** The list of moves shows only that a copy stands still, and not why. */
  private void nameSilentNodes() {
    List<Integer> named = silent;
    silent =
        Await.end(admin.nodes()).getNodesList().stream()
            .filter(node -> !node.getReachable())
            .filter(node -> node.getGroupsCount() > 0 || node.getController())
            .map(node -> node.getNode().getNode())
            .toList();
    silent.stream()
        .filter(node -> !named.contains(node))
        .forEach(node -> shell.say("warning: node %d does not respond", node));
  }
}
