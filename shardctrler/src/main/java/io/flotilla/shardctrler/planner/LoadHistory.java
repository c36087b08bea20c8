package io.flotilla.shardctrler.planner;

import com.google.protobuf.ByteString;
import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import io.flotilla.shardctrler.state.FollowLoad;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Tells lasting load from bursts and noise, and long outages and moves from brief ones, for one
 * term of the controller's leader. A new leader starts with an empty history, so an election can
 * only delay a step for load.
 */
public final class LoadHistory {
  private static final int SAMPLES = 12;

  /** A load has lasted if all samples but so many reach it. An election causes such a dip. */
  private static final int DIPS = 2;

  /** Data is copied only for a node with this multiple of {@link LoadFacts#busyLoad}. */
  private static final int COPY_FACTOR = 10;

  /**
   * It is also copied only if this part of all load lasts; otherwise the rest decides who is busy.
   */
  private static final double STEADY_PART = 2.0 / 3;

  /** A smaller change is ignored, or noise would cross each threshold of the planner some day. */
  static final double NOISE_PART = 0.125;

  private final long sampleNanos;
  private final ArrayDeque<ClusterLoad> samples = new ArrayDeque<>();
  private long sampledNanos;
  private long samplesOfMoves;
  private long samplesOfOutage;

  /** The nodes of this outage. One that keeps coming and going does not begin a new one. */
  private final Set<Integer> silent = new TreeSet<>();

  private ClusterLoad load = LoadFacts.Lasting.NONE.load();
  private FollowLoad justifies = FollowLoad.OFF;
  private FollowLoad begun = FollowLoad.OFF;

  public LoadHistory(long sampleNanos) {
    this.sampleNanos = sampleNanos;
  }

  /** The conclusion from the rounds so far. */
  public LoadFacts.Lasting lasting() {
    return new LoadFacts.Lasting(
        load, justifies, begun, samplesOfMoves >= SAMPLES, samplesOfOutage >= SAMPLES);
  }

  /** Records one round of placement. */
  public void record(ClusterFacts facts, Plan plan, long nowNanos) {
    List<Cause> causes = plan.steps().stream().map(PlacementStep::cause).toList();
    if (plan.steps().stream().anyMatch(PlacementStep::isCopyForLoad)) {
      begun = FollowLoad.ALL;
    } else if (causes.contains(Cause.LEADER_LOAD) && begun == FollowLoad.OFF) {
      begun = FollowLoad.LEADERS;
    } else if (causes.isEmpty() && !facts.isCopying()) {
      begun = FollowLoad.OFF;
    }
    if (!facts.areShardsMoving()) {
      samplesOfMoves = 0;
    }
    if (facts.isHealthy()) {
      silent.clear();
    }
    if (silent.addAll(facts.silentHolders().stream().map(NodeFacts::id).toList())
        || facts.isHealthy()) {
      samplesOfOutage = 0;
    }

    if (samples.isEmpty() || nowNanos - sampledNanos >= sampleNanos) {
      sampledNanos = nowNanos;
      samplesOfMoves += facts.areShardsMoving() ? 1 : 0;
      samplesOfOutage += facts.isHealthy() ? 0 : 1;
      samples.add(sample(facts));
      if (samples.size() == SAMPLES) {
        conclude(facts, plan);
        samples.remove();
      }
    }
  }

  /** A group that cannot serve would look idle, so its shards keep their last load. */
  private ClusterLoad sample(ClusterFacts facts) {
    ClusterLoad recent = facts.load().recent();
    Set<Integer> stopped = new TreeSet<>();
    facts.groups().stream()
        .filter(group -> !group.isServing())
        .forEach(group -> stopped.add(group.gid()));
    if (stopped.isEmpty() || samples.isEmpty()) {
      return recent;
    }
    List<ClusterLoad.Shard> shards = new ArrayList<>(recent.shards());
    for (int shard = 0; shard < shards.size(); shard++) {
      if (stopped.contains(facts.load().servers().get(shard))) {
        shards.set(shard, samples.getLast().shards().get(shard));
      }
    }
    return new ClusterLoad(shards, recent.local(), recent.measured());
  }

  private void conclude(ClusterFacts facts, Plan plan) {
    TreeMap<Integer, Long> local = new TreeMap<>();
    for (int node : facts.nodes().keySet()) {
      local.put(node, lasted(sample -> sample.local().getOrDefault(node, 0L)));
    }
    ClusterLoad lasted =
        new ClusterLoad(
            IntStream.range(0, facts.shards()).mapToObj(this::lastedOn).toList(),
            local,
            new TreeMap<>());
    NodeLoads nodes = new NodeLoads(facts, lasted);
    if (nodes.peak() < facts.load().busyLoad()) {
      justifies = FollowLoad.OFF;
      return;
    }
    boolean isSteady =
        sum(lasted)
            >= STEADY_PART * samples.stream().mapToLong(LoadHistory::sum).average().orElse(0);
    justifies =
        isSteady && nodes.peak() >= COPY_FACTOR * facts.load().busyLoad()
            ? FollowLoad.ALL
            : FollowLoad.LEADERS;
    if (load.shards().isEmpty() || hasChanged(facts, lasted, nodes)) {
      load = lasted;
      // Copies may put off the rest for hours. A new load needs a clear gain all the same.
      if (begun == FollowLoad.LEADERS && plan.obstacle() == Obstacle.OTHER_COPIES) {
        begun = FollowLoad.OFF;
      }
    }
  }

  private ClusterLoad.Shard lastedOn(int shard) {
    return new ClusterLoad.Shard(
        lasted(sample -> sample.shards().get(shard).leader()),
        lasted(sample -> sample.shards().get(shard).replica()),
        ByteString.EMPTY);
  }

  private long lasted(ToLongFunction<ClusterLoad> figure) {
    return samples.stream().mapToLong(figure).sorted().toArray()[DIPS];
  }

  /** Rises and falls do not cancel out, because a plan needs to know which shard has the load. */
  private boolean hasChanged(ClusterFacts facts, ClusterLoad lasted, NodeLoads nodes) {
    List<ClusterLoad.Shard> shards = new ArrayList<>();
    for (int shard = 0; shard < facts.shards(); shard++) {
      ClusterLoad.Shard was = load.shards().get(shard);
      ClusterLoad.Shard is = lasted.shards().get(shard);
      shards.add(
          new ClusterLoad.Shard(
              Math.abs(is.leader() - was.leader()),
              Math.abs(is.replica() - was.replica()),
              is.tag()));
    }
    TreeMap<Integer, Long> local = new TreeMap<>(lasted.local());
    local.replaceAll((node, is) -> Math.abs(is - load.local().getOrDefault(node, 0L)));
    NodeLoads changes = new NodeLoads(facts, new ClusterLoad(shards, local, new TreeMap<>()));
    return facts.nodes().keySet().stream()
        .anyMatch(node -> changes.on(node) > NOISE_PART * Math.max(nodes.on(node), nodes.mean()));
  }

  private static long sum(ClusterLoad load) {
    return load.shards().stream().mapToLong(shard -> shard.leader() + shard.replica()).sum();
  }
}
