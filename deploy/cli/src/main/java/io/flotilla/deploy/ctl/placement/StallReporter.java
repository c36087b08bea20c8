package io.flotilla.deploy.ctl.placement;

import io.flotilla.bench.drill.StallDetector;
import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Shell;
import java.util.concurrent.TimeUnit;

/** Reports stalled moves to a waiting user, who may have to start a node. One thread. */
final class StallReporter {
  private static final long TELL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Shell shell;
  private final AdminClient admin;
  private StallDetector standstill = new StallDetector(System.nanoTime());

  StallReporter(Shell shell, AdminClient admin) {
    this.shell = shell;
    this.admin = admin;
  }

  /** Polls the controller, and prints a line for every minute without progress. */
  void look() {
    standstill.saw(Await.end(admin.moves(false)), System.nanoTime());
    long now = System.nanoTime();
    if (standstill.nanos(now) >= TELL_NANOS) {
      shell.say("still waiting: %s", standstill.text());
      standstill = new StallDetector(now);
    }
  }
}
