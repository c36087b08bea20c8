package io.flotilla.shardkv.redis.forward;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.InternalApi.RedisCommits;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.client.transaction.CallerIds;
import io.flotilla.internal.v1.ForwardStep;
import io.flotilla.internal.v1.ForwardedRun;
import io.flotilla.raft.host.Seams;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** An origin's links to the nodes that lead its keys. Owned by the loop. */
public final class Hosts {
  /** A host that leaves a batch without a step for so long has probably died. */
  static final long PATIENCE_NANOS = 1_000_000_000L;

  /** A node whose link has ended gets no batch for so long. It may have no Redis port. */
  private static final long REST_NANOS = 1_000_000_000L;

  private final Seams seams;
  private final int self;
  private final CallerIds routes;
  private final Map<String, Host> hosts = new TreeMap<>();
  private long lastRun;

  public Hosts(Seams seams, int self, CallerIds routes) {
    this.seams = seams;
    this.self = self;
    this.routes = routes;
  }

  /** The other node that leads the key, if it is known and may take batches. */
  public Optional<Host> of(ByteString key) {
    return routes
        .leaderOf(key)
        .filter(leader -> leader.node() != self)
        .map(leader -> hosts.computeIfAbsent(leader.client(), Host::new))
        .filter(host -> !host.isResting);
  }

  /** The batches at one node. */
  public final class Host {
    private final String address;
    private final Link link;
    private final Map<Long, OutboundBatch> batches = new LinkedHashMap<>();
    private final Alarm check = new Alarm(seams.loop(), this::check);
    private boolean isResting;

    private Host(String address) {
      this.address = address;
      this.link =
          new Link(
              seams.loop(),
              listener -> seams.rpc().open(address, RedisCommits.FORWARD.name(), listener),
              this::take,
              this::closed);
    }

    /** Sends a batch. {@code jobs} hears of it in later tasks. */
    public void send(ForwardedRun run, OutboundBatch.Jobs jobs) {
      long id = ++lastRun;
      batches.put(
          id,
          new OutboundBatch(seams, step -> link.send(id, step), jobs, () -> batches.remove(id)));
      link.send(id, ForwardStep.newBuilder().setStart(run));
      check.ringWithin(PATIENCE_NANOS);
    }

    private void take(ForwardStep step) {
      OutboundBatch batch = batches.get(step.getRun());
      if (batch != null) {
        batch.take(step);
      }
    }

    private void check() {
      long now = seams.loop().nanoTime();
      long silence =
          batches.values().stream().mapToLong(each -> now - each.heardNanos()).max().orElse(0);
      if (silence >= PATIENCE_NANOS) {
        link.close();
      } else if (!batches.isEmpty()) {
        check.ringWithin(PATIENCE_NANOS - silence);
      }
    }

    private void closed() {
      isResting = true;
      seams.loop().schedule(REST_NANOS, () -> hosts.remove(address));
      List.copyOf(batches.values()).forEach(OutboundBatch::end);
    }
  }
}
