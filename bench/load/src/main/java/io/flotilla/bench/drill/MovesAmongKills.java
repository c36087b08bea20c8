package io.flotilla.bench.drill;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.bench.drill.history.RecordedLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Moves shards to other groups and back continuously, and kills a random server every five seconds.
 * One thread.
 */
final class MovesAmongKills {
  private static final int TRIPS = 4;
  private static final long POLL_MILLIS = 50;
  private static final long KILL_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long DEAD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final DrillContext context;
  private final List<Trip> trips = new ArrayList<>();

  /** A shard on its way to another group, or back. */
  private record Trip(int shard, int home, int away, boolean isReturning) {
    int goal() {
      return isReturning ? home : away;
    }
  }

  MovesAmongKills(DrillContext context) {
    this.context = context;
  }

  static void play(DrillContext context) throws IOException {
    MovesAmongKills script = new MovesAmongKills(context);
    while (context.goesOn()) {
      script.killOne();
    }
  }

  /** Kills a server and waits until it serves again, so that two of three are always up. */
  void killOne() throws IOException {
    long begun = System.nanoTime();
    int node = context.any(context.site().nodes());
    RecordedLoad.Fault dead = NodeFaults.kill(context, node);
    while (System.nanoTime() - begun < DEAD_NANOS) {
      travel();
    }
    context.servers().launch(node);
    while (!context.servers().isServing(node)) {
      travel();
    }
    dead.over();
    context.collectMoves();
    while (context.goesOn() && System.nanoTime() - begun < KILL_EVERY_NANOS) {
      travel();
    }
  }

  /** Cuts a node off for a few seconds, and lets the cluster recover. */
  void cutOne() {
    NodeFaults.isolate(context, this::travelFor);
    travelFor(NodeFaults.REST_MILLIS);
  }

  private void travelFor(long millis) {
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < TimeUnit.MILLISECONDS.toNanos(millis)) {
      travel();
    }
  }

  /** Sends arrived shards back, and replaces those that have returned by other shards. */
  private void travel() {
    ShardMap map = context.map();
    for (Trip trip : List.copyOf(trips)) {
      ShardEntry shard = map.shard(trip.shard());
      if (shard.owner() == shard.target()) {
        trips.remove(trip);
        boolean isThere = shard.owner() == trip.goal();
        if (!isThere) {
          begin(trip);
        } else if (!trip.isReturning()) {
          begin(new Trip(trip.shard(), trip.home(), trip.away(), true));
        }
      }
    }
    while (trips.size() < TRIPS) {
      begin(anyTrip(map));
    }
    context.holdFully(POLL_MILLIS);
  }

  private Trip anyTrip(ShardMap map) {
    List<Integer> shards = new ArrayList<>();
    for (int shard = 0; shard < map.shardCount(); shard++) {
      int candidate = shard;
      if (trips.stream().noneMatch(trip -> trip.shard() == candidate)) {
        shards.add(shard);
      }
    }
    int shard = context.any(shards);
    int home = map.shard(shard).target();
    List<Integer> others = new ArrayList<>(map.groups().keySet());
    others.remove(Integer.valueOf(home));
    return new Trip(shard, home, context.any(others), false);
  }

  /** A group without a leader takes no shard; then the trip is tried again. */
  private void begin(Trip trip) {
    trips.add(trip);
    context.attempt(() -> context.admin().move(trip.shard(), trip.goal()));
  }
}
