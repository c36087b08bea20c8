package io.flotilla.shardkv.service;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.rules.txn.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The keys that are kept for a caller that has lost several conflicts, and the ranges that are kept
 * for a range delete. A priority only delays the proposals of others and is not replicated, so its
 * loss costs no more than a conflict. Owned by the loop.
 */
final class Priorities {
  private static final int PRIORITIES_MAX = 4_096;
  private static final long MILLI_NANOS = 1_000_000;

  /** Each write looks at all kept ranges. */
  private static final int RANGES_MAX = 64;

  private record Priority(long holder, Timeout expiry, Runnable onEnd) {}

  /** A range that is kept for the range delete of one session. */
  private record KeptRange(Part.Claim claim, long session, Runnable onEnd) {}

  private final EventLoop loop;
  private final List<KeptRange> ranges = new ArrayList<>();
  private final TreeMap<ByteString, Priority> byKey = new TreeMap<>(KeyOrder.UNSIGNED);

  Priorities(EventLoop loop) {
    this.loop = loop;
  }

  boolean isEmpty() {
    return byKey.isEmpty() && ranges.isEmpty();
  }

  /** Whether a write has to wait for a range delete. */
  boolean isKept(Part.Claim claim) {
    return claim.isWrite()
        && claim.range().isEmpty()
        && ranges.stream().anyMatch(kept -> kept.claim().conflictsWith(claim));
  }

  /** Delays the writers of a range, unless the session has priority there, or too many have. */
  void keep(Part.Claim claim, long session, Runnable onEnd) {
    if (ranges.size() < RANGES_MAX && kept(claim, session).isEmpty()) {
      KeptRange kept = new KeptRange(claim, session, onEnd);
      ranges.add(kept);
      loop.schedule(TransactionLimits.PRIORITY_MILLIS_MAX * MILLI_NANOS, () -> release(kept));
    }
  }

  void release(Part.Claim claim, long session) {
    kept(claim, session).ifPresent(this::release);
  }

  private void release(KeptRange kept) {
    if (ranges.remove(kept)) {
      kept.onEnd().run();
    }
  }

  private Optional<KeptRange> kept(Part.Claim claim, long session) {
    return ranges.stream()
        .filter(kept -> kept.session() == session && kept.claim().equals(claim))
        .findFirst();
  }

  /** The number of the caller that has priority on {@code key}, or 0 if there is none. */
  long holder(ByteString key) {
    Priority priority = byKey.get(key);
    return priority == null ? 0 : priority.holder();
  }

  /** Gives priority on a key that has none. False if there are too many. */
  boolean begin(ByteString key, long holder, long millis, Runnable onEnd) {
    if (byKey.size() >= PRIORITIES_MAX) {
      return false;
    }
    long nanos = Math.min(millis, TransactionLimits.PRIORITY_MILLIS_MAX) * MILLI_NANOS;
    byKey.put(key, new Priority(holder, loop.schedule(nanos, () -> end(key, holder)), onEnd));
    return true;
  }

  /** Ends the priority if {@code holder} still has it. */
  void end(ByteString key, long holder) {
    Priority priority = byKey.get(key);
    if (priority != null && priority.holder() == holder) {
      byKey.remove(key);
      priority.expiry().cancel();
      priority.onEnd().run();
    }
  }
}
