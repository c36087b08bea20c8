package io.flotilla.bench.simulation.model;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.shardkv.rules.txn.Lock;
import io.flotilla.shardkv.rules.txn.Part;
import io.flotilla.shardkv.rules.txn.TransactionId;
import io.flotilla.v1.TransactRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** What happened in a run that allows a key or lease to outlive its deadline, or requires it. */
public final class Allowances {
  /** Covers rounding, and clocks that run at a wrong rate. */
  static final long ROUNDING_MILLIS = 15;

  /** How long a leader goes by one reading of another node's clock. */
  private static final long READING_MILLIS = 5_000;

  private record Doubt(long fromMillis, long toMillis, long millis) {
    boolean affects(long from, long to) {
      return fromMillis <= to && from <= toMillis + READING_MILLIS;
    }
  }

  /** The leases of these shards may get time to be renewed from {@code millis} on. */
  private record OutageEnd(IntPredicate shards, long millis) {}

  /** The group of these shards had no leader between the two times. */
  private record Leaderless(IntPredicate shards, long fromMillis, long toMillis) {}

  private record Election(long millis, long knowsSinceMillis) {}

  private static final class Hold {
    final TransactionId owner;
    final List<Part.Claim> claims;
    final long fromMillis;
    long toMillis = Long.MAX_VALUE;

    Hold(Lock lock, long fromMillis) {
      this.owner = lock.id().transaction();
      this.claims = lock.prepare().part().claims();
      this.fromMillis = fromMillis;
    }
  }

  private final int shardCount;
  private final List<Doubt> readings = new ArrayList<>();
  private final List<Doubt> errors = new ArrayList<>();
  private final List<OutageEnd> outages = new ArrayList<>();
  private final List<Leaderless> leaderless = new ArrayList<>();
  private final List<Election> elections = new ArrayList<>();
  private final List<Hold> holds = new ArrayList<>();
  private final Map<Integer, Map<Lock, Hold>> open = new TreeMap<>();

  private List<ByteString> everyKey = List.of();

  public Allowances(int shardCount) {
    this.shardCount = shardCount;
  }

  /** A node has read another's clock. The reading is uncertain by its duration. */
  public void clockRead(long fromMillis, long toMillis) {
    readings.add(new Doubt(fromMillis, toMillis, toMillis - fromMillis));
  }

  /** A clock is wrong by {@code errorMillis} during this time, or jumps by it. */
  public void clockWrong(long fromMillis, long toMillis, long errorMillis) {
    errors.add(new Doubt(fromMillis, toMillis, Math.abs(errorMillis)));
  }

  /** An election or a pause of a node ends, after which owners get time to renew their leases. */
  public void outageEnds(long millis) {
    outageEnds(shard -> true, millis);
  }

  /** The same for an outage that concerns only the leases of these shards. */
  public void outageEnds(IntPredicate shards, long millis) {
    outages.add(new OutageEnd(shards, millis));
  }

  /** The end of the last outage of a shard that moves now, as a reading of the clocks dates it. */
  public long outageOfMoving(int shard, long millis) {
    return Math.min(millis, lastOutage(shard, millis) + doubtMillis(millis, millis));
  }

  /** The group of these shards had no leader, so their leases must get time to be renewed. */
  public void leaderless(IntPredicate shards, long fromMillis, long toMillis) {
    leaderless.add(new Leaderless(shards, fromMillis, toMillis));
  }

  /** A replica is elected that was created at {@code sinceMillis}. It knows no earlier outage. */
  public void leaderKnowsOutagesSince(long sinceMillis, long millis) {
    elections.add(new Election(millis, sinceMillis));
  }

  /** These are now all the locks of a shard. */
  public void locked(int shard, List<Lock> locks, long millis) {
    Map<Lock, Hold> held = open.computeIfAbsent(shard, first -> new LinkedHashMap<>());
    for (Lock lock : List.copyOf(held.keySet())) {
      if (!locks.contains(lock)) {
        held.remove(lock).toMillis = millis;
      }
    }
    for (Lock lock : locks) {
      if (!held.containsKey(lock)) {
        held.put(lock, new Hold(lock, millis));
        holds.add(held.get(lock));
      }
    }
  }

  /** These are the keys that a locked range can have held back. */
  void knowKeys(List<ByteString> keys) {
    everyKey = keys;
  }

  private Stream<ByteString> keysOf(Hold hold) {
    return hold.claims.stream()
        .flatMap(
            claim ->
                claim.range().isPresent()
                    ? everyKey.stream().filter(claim::covers)
                    : Stream.of(claim.key().bytes()));
  }

  /**
   * Whether {@code label} may be the time of a cut that was taken between {@code fromMillis} and
   * {@code toMillis}, of a state that began at {@code sinceMillis}.
   */
  public boolean mayBeTimeOf(long label, long fromMillis, long sinceMillis, long toMillis) {
    return Math.max(fromMillis, sinceMillis) - ROUNDING_MILLIS <= label
        && label <= toMillis + doubtMillis(fromMillis, toMillis);
  }

  /** How far a leader's idea of the time can be from the truth between these times. */
  long doubtMillis(long fromMillis, long toMillis) {
    return ROUNDING_MILLIS
        + within(readings, fromMillis, toMillis).max().orElse(0)
        + within(errors, fromMillis, toMillis).sum();
  }

  private static LongStream within(List<Doubt> doubts, long fromMillis, long toMillis) {
    return doubts.stream()
        .filter(doubt -> doubt.affects(fromMillis, toMillis))
        .mapToLong(Doubt::millis);
  }

  /** The end of the key's last outage that had ended by {@code millis}; 0 if there was none. */
  long lastOutage(ByteString key, long millis) {
    return lastOutage(KeySlot.shard(key, shardCount), millis);
  }

  private long lastOutage(int shard, long millis) {
    long last = 0;
    for (OutageEnd end : outages) {
      if (last < end.millis && end.millis <= millis && end.shards.test(shard)) {
        last = end.millis;
      }
    }
    return last;
  }

  /**
   * Whether an outage keeps a lease of this key alive at {@code millis}, wherever its shard is
   * then.
   *
   * @param wasAlive whether the lease certainly existed at a time
   */
  boolean isInGrace(ByteString key, long ttlMillis, LongPredicate wasAlive, long millis) {
    for (Leaderless span : leaderless) {
      long until = span.toMillis + Math.min(ttlMillis, span.toMillis - span.fromMillis);
      if (span.toMillis <= millis
          && millis < until
          && span.shards.test(KeySlot.shard(key, shardCount))
          && wasAlive.test(span.fromMillis)
          && !isForgotten(span, millis)
          && millis + ROUNDING_MILLIS + within(errors, span.toMillis, millis).sum() < until) {
        return true;
      }
    }
    return false;
  }

  private boolean isForgotten(Leaderless span, long millis) {
    return elections.stream()
        .anyMatch(each -> each.millis <= millis && each.knowsSinceMillis > span.fromMillis);
  }

  /** Whether another transaction than {@code call} had locked such a key between these times. */
  boolean isHeld(Predicate<ByteString> keys, Exchange call, long fromMillis, long toMillis) {
    // A transaction looks at a key when it locks it, which may be long before it takes effect.
    long looksFrom = call.request instanceof TransactRequest ? call.begin.millis() : fromMillis;
    return holds.stream()
        .filter(hold -> hold.fromMillis <= toMillis && looksFrom <= hold.toMillis)
        .anyMatch(hold -> !call.tries.contains(hold.owner) && keysOf(hold).anyMatch(keys));
  }
}
