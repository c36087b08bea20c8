package io.flotilla.bench.drill;

import io.flotilla.client.FlotillaClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Takes backups while money is transferred, shards move and servers are killed. Then it restores
 * each one into another cluster, where the receipts must explain every balance.
 */
final class Backups {
  private static final long PAUSE_MILLIS = 2_000;

  /** Long enough for a group to come back on a very busy machine. */
  private static final String TIMEOUT = "--timeout=120s";

  private final Stage stage;
  private final Toolbox tools;
  private final String series;
  private final List<Taken> taken = new ArrayList<>();
  private final CompletableFuture<Boolean> isOver = new CompletableFuture<>();
  private boolean isSpareFilled;

  /**
   * A run of the command.
   *
   * @param receipts those of the transfers that were acknowledged before it
   */
  private record Taken(Toolbox.Outcome outcome, List<String> receipts) {}

  private Backups(Stage stage) throws IOException {
    this.stage = stage;
    this.tools = stage.site().toolbox();
    this.series = tools.directory().resolve("backups").toString();
  }

  static void play(Stage stage) throws IOException {
    Backups drill = new Backups(stage);
    drill.judge(Transfers.during(stage, drill::backUpAmongKills));
  }

  private void backUpAmongKills(Transfers transfers) throws IOException {
    CompletableFuture<Void> backups =
        CompletableFuture.runAsync(
            () -> backUp(transfers.banks()), job -> new Thread(job, "drill-backups").start());
    try {
      MovesAmongKills faults = new MovesAmongKills(stage);
      do {
        faults.killOne();
      } while (stage.goesOn());
    } finally {
      isOver.complete(true);
    }
    backups.join();
  }

  private void backUp(Banks banks) {
    String endpoints = "--endpoints=" + String.join(",", stage.site().endpoints());
    do {
      List<String> receipts = banks.acknowledged();
      taken.add(
          new Taken(
              tools.flotilla("ctl", "backup", "--into", series, endpoints, TIMEOUT), receipts));
    } while (!isOver.copy().completeOnTimeout(false, PAUSE_MILLIS, TimeUnit.MILLISECONDS).join());
  }

  /** The newest backup comes first, so that every later restore must also delete receipts. */
  private void judge(Banks banks) throws IOException {
    String spare = tools.newCluster();
    int right = 0;
    for (int i = taken.size() - 1; i >= 0; i--) {
      Toolbox.Outcome backup = taken.get(i).outcome();
      if (backup.exit() != 0) {
        stage.problem("backup " + (i + 1) + " has failed: " + backup.err());
      } else if (isRestored(spare, banks, taken.get(i).receipts(), backup.out())) {
        right++;
      }
    }
    long resumed = taken.stream().filter(one -> one.outcome().err().contains("continuing")).count();
    stage.note(
        String.format(
            Locale.ROOT,
            "%d of %d backups have the right total; %d continued after a kill",
            right,
            taken.size(),
            resumed));
  }

  /** The first restore fills the empty cluster, and each later one replaces only the banks. */
  private boolean isRestored(String spare, Banks banks, List<String> receipts, String... source) {
    List<String> command =
        new ArrayList<>(List.of("ctl", "restore", "--endpoints=" + spare, TIMEOUT));
    command.addAll(List.of(source));
    if (isSpareFilled) {
      command.add("--prefix=" + Banks.PREFIX);
    }
    isSpareFilled = true;
    Toolbox.Outcome restore = tools.flotilla(command.toArray(String[]::new));
    List<String> problems = List.of(restore.err());
    if (restore.exit() == 0) {
      try (FlotillaClient client = FlotillaClient.connect(spare)) {
        Map<String, String> copy = new FinalChecks(stage, client).export(Banks.PREFIX);
        problems = banks.problemsOfMoment(copy, receipts);
      }
    }
    problems.stream()
        .findFirst()
        .ifPresent(first -> stage.problem("restore of " + String.join(" ", source) + ": " + first));
    return problems.isEmpty();
  }
}
