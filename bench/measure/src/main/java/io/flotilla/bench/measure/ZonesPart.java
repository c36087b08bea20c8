package io.flotilla.bench.measure;

import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Crowd;
import io.flotilla.bench.load.Protocol;
import io.flotilla.bench.load.Target;
import io.flotilla.client.AdminClient;
import io.flotilla.client.ClientConfig;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.JoinRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What calls, copies and the loss of the leaders' zone cost in a cluster over three zones. */
final class ZonesPart {
  private static final Duration ROUND_TRIP = Duration.ofMillis(60);
  private static final String LEADERS = Zones.NAMES.get(0);
  private static final String OTHER = Zones.NAMES.get(1);
  private static final int DRAINED = 3;
  private static final int SPARE = 4;
  private static final int DRAINED_VALUES = 3_750;
  private static final int DRAINED_VALUE_BYTES = 64_000;
  private static final int FILL_OUTSTANDING = 128;

  /** Placement numbers its own groups from 9001. */
  private static final int GID = 1;

  private final Testbed testbed;
  private final ProcessScope scope;
  private final Zones zones;
  private final Servers cluster;
  private final ZoneCalls calls;
  private final Target near;

  /** The seconds of a move of shards and of a drain. */
  private record Copies(long shards, double move, double drain) {
    static final Copies UNKNOWN = new Copies(0, Double.NaN, Double.NaN);
  }

  private ZonesPart(Testbed testbed, String name, Duration roundTrip) throws Exception {
    this.testbed = testbed;
    this.scope = testbed.scope().child();
    this.zones = scope.ownAfterProcesses(new Zones(roundTrip));
    this.cluster = new Servers(scope, testbed.release, Setup.PLAIN.named(name), Optional.of(zones));
    this.calls = new ZoneCalls(testbed, cluster.map());
    this.near = clientIn(LEADERS, cluster.config.withZone(LEADERS));
    calls.fill(near);
    // A cold node can lose elections in its first bursts, and a distant leader costs a round trip.
    calls.kinds().values().forEach(call -> calls.burst(near, call));
    cluster.awaitBalance();
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    // A smoke run saves a third of its time, because the second cluster would try nothing new.
    Copies undelayed = testbed.options.isSmoke ? Copies.UNKNOWN : copyWithoutDelay(testbed);
    new ZonesPart(testbed, "zones", ROUND_TRIP).measure(section, undelayed);
  }

  private static Copies copyWithoutDelay(Testbed testbed) throws Exception {
    ZonesPart plain = new ZonesPart(testbed, "zones without delay", Duration.ZERO);
    Copies undelayed = plain.copy();
    plain.scope.clear();
    return undelayed;
  }

  private void measure(Section section, Copies undelayed) throws Exception {
    ProcessScope etcdScope = scope.child();
    Store etcd = Peers.etcd(testbed, etcdScope, 1, zones::fromAfar);
    List<String> members = Peers.etcdAddresses(etcd);
    calls.fill(etcd.client());
    int leader = leaderAmong(members);
    Target etcdFar = etcdClient(members.get((leader + 1) % members.size()));
    Target far = clientIn(OTHER, cluster.config.withZone(OTHER));
    Target unaware = clientIn(OTHER, cluster.config);
    Peers.prepareReads(etcd);
    section.add("One call at a time, in round trips of {} ms:", ROUND_TRIP.toMillis());
    section.add(roundTrips(near, far, unaware, etcdClient(members.get(leader)), etcdFar));
    if (leaderAmong(members) != leader) {
      throw new IOException("the leader of etcd has changed during its calls");
    }

    Table others = new Table("from another zone", "Flotilla", "without the client's zone", "etcd");
    others.row(
        "bytes between zones for gets of 64 KiB, times the values",
        calls.shareBetween(zones, far),
        calls.shareBetween(zones, unaware),
        calls.shareBetween(zones, etcdFar));
    double etcdPause = calls.pauseAfter(() -> silence(etcd.pids().get(leader)), etcdFar);
    etcdScope.clear();
    Copies delayed = copy();
    cluster.awaitBalance();
    double pause = calls.pauseAfter(() -> silence(cluster.store().pids().get(0)), far);
    others.row("pause of writes after the loss of the leaders' zone, s", pause, "", etcdPause);
    section.add(others);
    section.add(copyTable(delayed, undelayed));
  }

  private Table roundTrips(Target... clients) throws Exception {
    Table table =
        new Table(
            "call",
            "from the leaders' zone",
            "from another",
            "without the client's zone",
            "etcd, from its leader's zone",
            "etcd, from another");
    for (Map.Entry<String, ZoneCalls.Call> kind : calls.kinds().entrySet()) {
      List<Object> row = new ArrayList<>(List.of(kind.getKey()));
      for (Target client : clients) {
        row.add(calls.seconds(client, kind.getValue()) * 1e9 / ROUND_TRIP.toNanos());
      }
      table.row(row.toArray());
    }
    return table;
  }

  private Table copyTable(Copies delayed, Copies undelayed) {
    Table table = new Table("copy", "with the delay, s", "without, s", "ratio");
    table.row(
        delayed.shards() + " small shards move to a new group",
        delayed.move(),
        undelayed.move(),
        delayed.move() / undelayed.move());
    table.row(
        "a node with "
            + testbed.sized(DRAINED_VALUES) * DRAINED_VALUE_BYTES / 1_000_000
            + " MB is drained",
        delayed.drain(),
        undelayed.drain(),
        delayed.drain() / undelayed.drain());
    return table;
  }

  /** A group joins. Then the cluster is filled, and a new node replaces the one in its zone. */
  private Copies copy() throws Exception {
    AdminClient admin = cluster.client.admin();
    JoinGroup.Builder group = JoinGroup.newBuilder().setGid(GID).addAllNodes(cluster.ids());
    long joined = System.nanoTime();
    admin.join(JoinRequest.newBuilder().addGroups(group).build()).join();
    scope.await("the shards have moved", cluster::hasSettledShards);
    double move = Driver.secondsSince(joined);
    Driver.fill(
        testbed.sized(DRAINED_VALUES),
        FILL_OUTSTANDING,
        i ->
            near.put(
                ByteString.copyFromUtf8("drained/" + i), Driver.value(DRAINED_VALUE_BYTES, i)));
    cluster.launch(SPARE);
    scope.await("the new node is known", () -> admin.nodes().join().getNodesCount() == SPARE);
    long drained = System.nanoTime();
    admin.drain(DRAINED).join();
    scope.await("the node is drained", this::isDrained);
    double drain = Driver.secondsSince(drained);
    long shards = cluster.map().shards().stream().filter(shard -> shard.owner() == GID).count();
    Text.say("%s: the move took %.1f s, and the drain %.1f s", cluster.store().name(), move, drain);
    return new Copies(shards, move, drain);
  }

  private boolean isDrained() {
    return cluster.client.admin().nodes().join().getNodesList().stream()
        .filter(node -> node.getNode().getNode() == DRAINED)
        .allMatch(node -> node.getGroupsCount() == 0 && !node.getController());
  }

  /** A lost zone is silent. The kernel would close the connections of a killed process. */
  private void silence(long pid) throws IOException, InterruptedException {
    scope.run("silence", "kill", "-STOP", Long.toString(pid));
  }

  private Target clientIn(String zone, ClientConfig config) {
    return scope.own(new Crowd(1, Protocol.LIBRARY, config, zones.from(zone))).targets().get(0);
  }

  /** It calls only the member in its own zone. */
  private Target etcdClient(String member) {
    return scope
        .own(new Crowd(1, Protocol.ETCD, ClientConfig.of(List.of(member))))
        .targets()
        .get(0);
  }

  private static int leaderAmong(List<String> members) throws IOException {
    for (int i = 0; i < members.size(); i++) {
      URI metrics = URI.create("http://" + members.get(i) + "/metrics");
      if (Resources.readLines(metrics.toURL(), StandardCharsets.UTF_8)
          .contains("etcd_server_is_leader 1")) {
        return i;
      }
    }
    throw new IOException("etcd has no leader");
  }
}
