package io.flotilla.bench.drill.report;

import io.flotilla.bench.drill.history.Request;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * The rule for pauses, for a drill that is running and for one that has ended. One thread.
 *
 * <p>A rejected request returns at once, so no single latency shows an outage. A pause therefore
 * begins with a request, and ends with its acknowledgement. If the request fails, the pause goes on
 * until the shard acknowledges one of the same kind. Any write will not do: a full disk rejects
 * every put for a minute, and acknowledges each delete in between.
 *
 * <p>The time since a shard's last acknowledgement will not do either, because a rare kind of
 * request would then look like an outage. Time in which nobody asks counts only if it is short, and
 * the next request shows that the shard was still not serving.
 */
final class PauseTracker {
  /** If nobody asks for longer, nothing shows that the shard still pauses. */
  private static final long UNASKED_NANOS_MAX = 1_000_000_000L;

  private record LaneId(Request.Kind kind, int shard) {}

  private final Map<LaneId, Lane> lanes = new LinkedHashMap<>();

  void begin(OperationTiming call) {
    lane(call).waiting.add(call.call());
  }

  /** Returns the pause up to the end of this call. */
  Pause end(OperationTiming call) {
    Lane lane = lane(call);
    Pause pause = lane.pause(call.call(), call.last(), !call.isAcknowledged());
    lane.waiting.remove(call.call());
    lane.lasting = call.isAcknowledged() ? Optional.empty() : Optional.of(pause);
    return pause;
  }

  /** The longest pause of the calls that still wait. However they end, it will be no shorter. */
  Pause longestOpen(long nowNanos) {
    return Pause.longest(
        lanes.values().stream()
            .filter(lane -> !lane.waiting.isEmpty())
            .map(lane -> lane.pause(lane.waiting.element(), nowNanos, false)));
  }

  private Lane lane(OperationTiming call) {
    return lanes.computeIfAbsent(
        new LaneId(call.kind(), call.shard()), id -> new Lane(id.kind(), id.shard()));
  }

  /** The calls of one kind on one shard. */
  private static final class Lane {
    private final Request.Kind kind;
    private final int shard;

    /** When the calls that have not ended were sent. */
    private final PriorityQueue<Long> waiting = new PriorityQueue<>();

    /** The pause up to the last call, if that has failed. */
    private Optional<Pause> lasting = Optional.empty();

    Lane(Request.Kind kind, int shard) {
      this.kind = kind;
      this.shard = shard;
    }

    Pause pause(long call, long now, boolean hasFailed) {
      long asked = waiting.element();
      // A quick acknowledgement says nothing about the time before it.
      long unaskedMax = hasFailed ? UNASKED_NANOS_MAX : Math.min(UNASKED_NANOS_MAX, now - asked);
      long from =
          lasting
              .filter(before -> asked - before.toNanos() <= unaskedMax)
              .map(before -> Math.min(before.fromNanos(), call))
              .orElse(call);
      return new Pause(kind, shard, from, now);
    }
  }
}
