package io.flotilla.shardctrler.planner;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.shardctrler.state.FollowLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Tells the operator that the load is uneven now, and why placement has not evened it out. */
public final class LoadSkew {
  /** From this multiple of the mean on, a node's load counts as uneven. */
  private static final double SKEW = 1.25;

  private LoadSkew() {}

  /** No line if the load is even or slight. A line may name a tag, so only admins may see it. */
  public static List<String> describe(ClusterFacts facts, Plan plan, boolean isAutomatic) {
    NodeLoads loads = new NodeLoads(facts, facts.load().recent());
    if (loads.peak() < facts.load().busyLoad() || loads.peak() < SKEW * loads.mean()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "node %d has %.1f times the average load; %s",
            loads.busiestFirst().get(0),
            (double) loads.peak() / loads.mean(),
            isAutomatic
                ? reason(facts, plan, loads)
                : "'ctl rebalance --by-load' spreads it once"));
    loads
        .limitingShard()
        .filter(shard -> loads.ofShard(shard) >= SKEW * loads.mean())
        .ifPresent(
            shard -> lines.add(aboutLimit(shard, facts.load().recent().shards().get(shard).tag())));
    return lines;
  }

  private static String reason(ClusterFacts facts, Plan plan, NodeLoads recent) {
    LoadFacts load = facts.load();
    long lasted = new NodeLoads(facts, load.lasting().load()).on(recent.busiestFirst().get(0));
    if (load.follows() == FollowLoad.OFF) {
      return "'ctl placement --follow-load all' lets placement spread it";
    } else if (!facts.isHealthy()) {
      return "placement spreads it only while all replicas work";
    } else if (load.isSpreading()) {
      return "placement is spreading it";
    } else if (!plan.steps().isEmpty()) {
      return "placement takes the planned steps first";
    } else if (load.lasting().justifies() == FollowLoad.OFF || SKEW * lasted < recent.peak()) {
      return "placement acts on load that has lasted for two minutes";
    } else if (load.follows() == FollowLoad.LEADERS) {
      return "only leaders move for load, until you run 'ctl placement --follow-load all'";
    }
    return load.lasting().justifies() == FollowLoad.ALL
        ? "no move would clearly lower it, given the zones, free space and manual placement"
        : "it is too slight or too unsteady to copy data for it";
  }

  private static String aboutLimit(int shard, ByteString tag) {
    String subject =
        tag.isEmpty()
            ? "shard " + shard
            : "the tag or key " + KeyText.quoted(tag) + " in shard " + shard;
    return subject
        + " is the bottleneck, because one node serves all its requests; spread them over more"
        + " {tags}, and see 'ctl top'";
  }
}
