package io.flotilla.shardkv.redis.sweep;

import com.google.common.base.Suppliers;
import io.flotilla.base.runtime.HeapBudget;
import io.flotilla.base.runtime.Scope;
import io.flotilla.client.FlotillaClient;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.raft.host.NodeRole;
import io.flotilla.raft.host.Seams;
import io.flotilla.shardkv.DataRole;
import io.flotilla.shardkv.node.DataNode;
import io.flotilla.shardkv.redis.sweep.ShardSweep.Findings;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Gives each replica a {@link PageReaper}, and sweeps the shards that this node leads, one after
 * the other. It passes over a shard that has no pages, or has not changed since it was found tidy.
 * Owned by the loop.
 */
public final class Sweeper implements NodeRole {
  /** The pause between two passes. */
  public static final long PAUSE_NANOS = 30_000_000_000L;

  /** Ended collections gather for this part of the pause, so that they share a transaction. */
  private static final int GATHER_SHARE = 100;

  private final DataRole data;
  private final long pauseNanos;
  private Optional<Passes> passes = Optional.empty();

  /** The role must start after {@code data}. */
  public Sweeper(DataRole data) {
    this(data, PAUSE_NANOS);
  }

  /** The same with another pause, so that a simulation's passes meet its faults. */
  public Sweeper(DataRole data, long pauseNanos) {
    this.data = data;
    this.pauseNanos = pauseNanos;
  }

  @Override
  public void start(NodeAccess node) {
    passes = Optional.of(new Passes(node.seams(), data.node().orElseThrow()));
    passes.get().start();
  }

  @Override
  public void stop() {
    passes.ifPresent(running -> running.scope.close());
  }

  private final class Passes {
    final Scope scope;
    private final Seams seams;
    private final DataNode node;
    private final Supplier<FlotillaClient> client = Suppliers.memoize(this::openClient);
    private final ArrayDeque<ShardSweep> waiting = new ArrayDeque<>();
    private final Map<Integer, PageReaper> reapers = new TreeMap<>();

    /** What the last pass has found in each shard that may have pages. */
    private Map<Integer, Findings> findings = new TreeMap<>();

    Passes(Seams seams, DataNode node) {
      this.scope = new Scope(seams.loop());
      this.seams = seams;
      this.node = node;
    }

    private FlotillaClient openClient() {
      FlotillaClient opened = node.openClient();
      scope.onClose(opened::close);
      return opened;
    }

    void start() {
      Backlog backlog = new Backlog(seams.meter(), node.state().bytesMax(HeapBudget.SWEEPS));
      node.onOpened(group -> {
        PageReaper reaper =
            new PageReaper(scope, seams, client, group, backlog, pauseNanos / GATHER_SHARE);
        reapers.put(group.gid(), reaper);
        group.machine().listeners().onKey(reaper);
      });
      next();
    }

    private void next() {
      if (waiting.isEmpty()) {
        scope.schedule(pauseNanos, this::begin);
      } else {
        waiting.remove().start(this::next);
      }
    }

    private void begin() {
      Map<Integer, Findings> before = findings;
      findings = new TreeMap<>();
      reapers.keySet().removeIf(gid -> node.state().group(gid).isEmpty());
      for (PageReaper reaper : reapers.values()) {
        OpenGroup group = reaper.group();
        if (group.machine().isOpen() && group.isLedHere()) {
          for (int shard : group.machine().servedShards()) {
            if (new LocalShard(group, shard).mayHavePages()) {
              Findings known = before.getOrDefault(shard, new Findings());
              findings.put(shard, known);
              waiting.add(new ShardSweep(scope, client, reaper, shard, known));
            }
          }
        }
      }
      next();
    }
  }
}
