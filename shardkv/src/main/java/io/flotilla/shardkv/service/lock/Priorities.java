package io.flotilla.shardkv.service.lock;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Distance;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.store.row.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The keys and prefixes that are kept for a caller that has lost several conflicts, and the ranges
 * that are kept for a range delete. A priority only delays the proposals of others and is not
 * replicated, so its loss costs no more than a conflict. Owned by the loop.
 */
final class Priorities {
  private static final int PRIORITIES_MAX = 4_096;
  private static final long MILLI_NANOS = 1_000_000;

  /** Each write looks at all kept ranges and prefixes. */
  private static final int RANGES_MAX = 64;

  /** A holder still has to get its other keys, read them and prepare, perhaps from another zone. */
  private static final int HOLDER_ROUND_TRIPS = 8;

  /** After this time, the waiting calls get their turn however often a holder renews. */
  private static final long RENEWED_NANOS_MAX = 70_000 * MILLI_NANOS;

  private record Priority(
      Part.Claim claim, long holder, long beganNanos, Timeout expiry, Runnable onEnd) {}

  /** A range that is kept for the range delete of one session. */
  private record KeptRange(Part.Claim claim, long session, Runnable onEnd) {}

  private final EventLoop loop;
  private final LongSupplier distance;
  private final List<KeptRange> ranges = new ArrayList<>();
  private final TreeMap<ByteString, Priority> byKey = new TreeMap<>(KeyOrder.UNSIGNED);

  /** Those of {@link #byKey} that are for a prefix. */
  private final List<Priority> prefixes = new ArrayList<>();

  Priorities(EventLoop loop, LongSupplier distance) {
    this.loop = loop;
    this.distance = distance;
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
      loop.schedule(nanosMax(), () -> release(kept));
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

  /** Whether {@code holder} has priority on {@code key}, or on the prefix with these bytes. */
  boolean has(ByteString key, long holder) {
    Priority priority = byKey.get(key);
    return priority != null && priority.holder() == holder;
  }

  /**
   * Whether a call has to wait for the priority of another. A range delete never does, because it
   * could wait forever.
   *
   * @param own the number of the call's priority, or 0
   */
  boolean delays(Part.Claim claim, long own) {
    if (byKey.isEmpty() || (claim.range().isPresent() && claim.isWrite() && own == 0)) {
      return false;
    }
    ByteString first = claim.range().map(KeyRange::from).orElse(claim.key().bytes());
    for (Priority priority : byKey.tailMap(first).values()) {
      if (!claim.covers(priority.claim().key().bytes())) {
        break;
      } else if (priority.holder() != own) {
        return true;
      }
    }
    return prefixes.stream()
        .anyMatch(prefix -> prefix.holder() != own && prefix.claim().conflictsWith(claim));
  }

  /** Gives priority on a key or prefix that has none, unless there are too many. */
  void begin(Part.Claim claim, long holder, long millis, Runnable onEnd) {
    boolean isPrefix = claim.range().isPresent();
    if (byKey.size() >= PRIORITIES_MAX || (isPrefix && prefixes.size() >= RANGES_MAX)) {
      return;
    }
    ByteString key = claim.key().bytes();
    long nanos = millis < TransactionLimits.PRIORITY_MILLIS_MAX ? millis * MILLI_NANOS : nanosMax();
    Priority priority =
        new Priority(
            claim, holder, loop.nanoTime(), loop.schedule(nanos, () -> end(key, holder)), onEnd);
    byKey.put(key, priority);
    if (isPrefix) {
      prefixes.add(priority);
    }
  }

  /** Gives the priority on a key the longest time again, if {@code holder} has it. */
  void renew(ByteString key, long holder) {
    Priority old = byKey.get(key);
    if (old != null
        && old.holder() == holder
        && old.claim().range().isEmpty()
        && loop.nanoTime() - old.beganNanos() < RENEWED_NANOS_MAX) {
      old.expiry().cancel();
      Timeout expiry = loop.schedule(nanosMax(), () -> end(key, holder));
      byKey.put(key, new Priority(old.claim(), holder, old.beganNanos(), expiry, old.onEnd()));
    }
  }

  private long nanosMax() {
    return Distance.timeLimit(
        TransactionLimits.PRIORITY_MILLIS_MAX * MILLI_NANOS,
        HOLDER_ROUND_TRIPS,
        distance.getAsLong());
  }

  /** Ends the priority if {@code holder} still has it. */
  void end(ByteString key, long holder) {
    Priority priority = byKey.get(key);
    if (priority != null && priority.holder() == holder) {
      byKey.remove(key);
      prefixes.remove(priority);
      priority.expiry().cancel();
      priority.onEnd().run();
    }
  }
}
