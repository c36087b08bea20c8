package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import io.flotilla.v1.GroupStatusMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Twelve busy tags begin on one node of six, and placement spreads them without a command. Before
 * and after that, they take turns with spread keys on the same servers. So a gain that comes from
 * the compilers or from the machine shows in both rates, and not in their ratio.
 */
final class HotTagsPart {
  private static final int NODES = 6;
  private static final int TAGS = 12;
  private static final double CORES_A_NODE = 0.15;
  private static final Load LOAD = Load.of(Workload.MIXED, 1_020);
  private static final int WARM_SECONDS_MAX = 180;

  /** It ends well before placement takes the load of its turns for a lasting one. */
  private static final TurnSchedule TURNS = new TurnSchedule(0, 1.5, 30);

  private static final int BUSY_SECONDS = 210;
  private static final int REPORT_SECONDS = 10;

  private HotTagsPart() {}

  /** Puts a tag before each key. */
  private record Tagged(Target store, List<ByteString> tags) implements Target {
    @Override
    public CompletableFuture<Optional<ByteString>> get(ByteString key) {
      return store.get(tagged(key));
    }

    @Override
    public CompletableFuture<Void> put(ByteString key, ByteString value) {
      return store.put(tagged(key), value);
    }

    private ByteString tagged(ByteString key) {
      return tags.get(KeySlot.slot(key) % tags.size()).concat(key);
    }
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    ScaleOutPart.requireLimits();
    Servers servers = testbed.start(ScaleOutPart.SETUP.withNodes(NODES));
    ShardMap map = servers.map();
    Store spread =
        tagged(
            testbed,
            servers,
            "uniform keys",
            IntStream.range(0, map.shardCount()).boxed().toList());
    testbed.driver.warm(allLoads(testbed, servers, spread), WARM_SECONDS_MAX);
    List<Integer> shards = shardsLedBy(NODES, servers);
    Store hot = tagged(testbed, servers, "hot tags", shards);
    ScaleOutPart.limit(testbed, hot, CORES_A_NODE);

    Table table =
        new Table(
            "when",
            "nodes leading the tags",
            "hot tags, ops/s",
            "uniform keys, ops/s",
            "hot tags / uniform keys");
    List<Double> rates = new ArrayList<>();
    List<Double> spreadRates = new ArrayList<>();
    for (int seconds : List.of(0, BUSY_SECONDS * testbed.options.longer)) {
      for (int passed = REPORT_SECONDS; passed <= seconds; passed += REPORT_SECONDS) {
        double rate = testbed.driver.run(hot, LOAD, testbed.seconds(REPORT_SECONDS)).rate();
        Text.say("after %d s: %.0f ops/s, led by %s", passed, rate, leaders(servers, shards));
      }
      List<Turns> all = testbed.driver.compare(List.of(spread, hot), LOAD, TURNS);
      rates.add(all.get(1).rate());
      spreadRates.add(all.get(0).rate());
      table.row(
          seconds == 0 ? "at the start" : "after " + seconds + " s",
          Set.copyOf(leaders(servers, shards)).size(),
          all.get(1).rate(),
          all.get(0).rate(),
          all.get(1).over(all.get(0)));
    }
    section.add(table);
    section.add(
        "Throughput changed by a factor of {} for the hot tags, and {} for uniform keys.",
        rates.get(1) / rates.get(0),
        spreadRates.get(1) / spreadRates.get(0));
  }

  /** The busy tags of each node, and then spread keys. In sum, placement sees an even load. */
  private static Side allLoads(Testbed testbed, Servers servers, Store spread) {
    List<Store> busy =
        servers.ids().stream()
            .map(node -> tagged(testbed, servers, "tags of " + node, shardsLedBy(node, servers)))
            .toList();
    return new Side(
        "hot tags and uniform keys",
        spread.pids(),
        seconds -> {
          for (Store store : busy) {
            testbed.driver.run(store, LOAD, seconds / NODES);
          }
          return testbed.driver.run(spread, LOAD, seconds);
        });
  }

  /** The filled store, with one tag in each of these shards. */
  private static Store tagged(Testbed testbed, Servers servers, String name, List<Integer> shards) {
    ShardMap map = servers.map();
    Map<Integer, ByteString> tags = new TreeMap<>();
    for (int number = 0; tags.size() < map.shardCount(); number++) {
      ByteString tag = ByteString.copyFromUtf8(Text.line("{%05d}", number));
      tags.putIfAbsent(map.shardOf(tag), tag);
    }
    tags.keySet().retainAll(shards);
    Store store =
        servers
            .store()
            .through(name, new Tagged(servers.store().client(), List.copyOf(tags.values())));
    testbed.driver.preload(store, LOAD);
    return store;
  }

  /** They are chosen at random among the shards that this node leads. */
  private static List<Integer> shardsLedBy(int node, Servers servers) {
    List<Integer> shards =
        new ArrayList<>(IntStream.range(0, servers.map().shardCount()).boxed().toList());
    List<Integer> leaders = leaders(servers, shards);
    shards.removeIf(shard -> leaders.get(shard) != node);
    Collections.shuffle(shards, new Random(1));
    return shards.subList(0, TAGS);
  }

  private static List<Integer> leaders(Servers servers, List<Integer> shards) {
    ShardMap map = servers.map();
    Map<Integer, Integer> byGroup = new TreeMap<>();
    for (GroupStatusMessage group : servers.client.admin().status().join().getGroupsList()) {
      byGroup.put(group.getGid(), group.getLeader());
    }
    return shards.stream().map(shard -> byGroup.getOrDefault(map.shard(shard).owner(), 0)).toList();
  }
}
