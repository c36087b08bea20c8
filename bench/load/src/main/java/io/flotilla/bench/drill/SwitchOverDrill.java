package io.flotilla.bench.drill;

import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Switches to a cluster with another number of shards and back, under clients that are never
 * restarted. At the end the primary is lost, returns as a standby, and takes over again.
 */
final class SwitchOverDrill {
  private final DrillContext context;
  private final Toolbox tools;
  private final Cluster home;
  private final Cluster spare;

  /** A cluster, with a client that stays there. */
  private record Cluster(String name, String endpoints, FlotillaClient client)
      implements AutoCloseable {
    static Cluster at(String name, List<String> endpoints) {
      ClientConfig config = ClientConfig.of(endpoints).withoutFollowing();
      return new Cluster(name, String.join(",", endpoints), FlotillaClient.connect(config));
    }

    @Override
    public void close() {
      client.close();
    }
  }

  private SwitchOverDrill(DrillContext context, Cluster home, Cluster spare) throws IOException {
    this.context = context;
    this.tools = context.site().toolbox();
    this.home = home;
    this.spare = spare;
  }

  static void play(DrillContext context) throws IOException {
    try (Cluster home = Cluster.at("first", context.site().endpoints());
        Cluster spare = Cluster.at("second", List.of(context.site().toolbox().newCluster()))) {
      SwitchOverDrill drill = new SwitchOverDrill(context, home, spare);
      Transfers.during(context, transfers -> drill.run(transfers.banks()));
    }
  }

  private void run(Banks banks) throws IOException {
    List<String> owed;
    try (MirrorService mirror = new MirrorService(context, home.endpoints(), spare.endpoints())) {
      mirror.catchUp(spare.client());
      do {
        switchOver(home, spare, mirror, banks);
        switchOver(spare, home, mirror, banks);
      } while (context.goesOn());
      // A disaster loses writes, so the history that must be linearizable ends before it.
      context.load().finish();
      owed = banks.acknowledged();
      mirror.catchUp(spare.client());
      StandbyDrill.losePrimary(context, spare.endpoints());
      mirror.await(
          "the old primary is not demoted",
          home.client(),
          first -> first.getPurpose() != Purpose.PURPOSE_UNSPECIFIED);
    }
    goBack(banks, owed);
  }

  /** The drill's last checks read the first cluster, so it must be the primary again. */
  private void goBack(Banks banks, List<String> owed) throws IOException {
    Path file = tools.directory().resolve("lost-writes.jsonl");
    try (MirrorService mirror =
        new MirrorService(context, spare.endpoints(), home.endpoints(), "--lost-writes=" + file)) {
      mirror.catchUp(home.client());
      awaitTransfers(spare, banks);
      switchOver(spare, home, mirror, banks);
    }
    Set<String> lost = Banks.receiptsIn(Files.exists(file) ? Files.readString(file) : "");
    owed.stream()
        .filter(lost::contains)
        .findFirst()
        .ifPresent(receipt -> context.problem(receipt + " is lost, but was before the last cut"));
    banks.lose(lost);
    context.note("the failback has listed " + lost.size() + " transfers as lost");
  }

  private void switchOver(Cluster from, Cluster to, MirrorService mirror, Banks banks)
      throws IOException {
    RecordedLoad.Fault fault = context.fault("a switch-over to the %s cluster", to.name());
    Toolbox.Outcome outcome =
        tools.flotilla(
            "ctl", "switch-over", "--from", from.endpoints(), "--endpoints", to.endpoints());
    if (outcome.exit() != 0) {
      throw new IOException("the switch-over has failed: " + outcome.err());
    }
    fault.over();
    mirror.catchUp(from.client());
    awaitTransfers(to, banks);
  }

  private void awaitTransfers(Cluster primary, Banks banks) {
    int before = banks.acknowledged().size();
    context.until(
        "the transfers go on at the " + primary.name() + " cluster",
        () -> banks.acknowledged().size() > before);
  }
}
