package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.KeySlot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keys on which commits of this node have lately met other writers.
 *
 * <p>Each has an <i>anchor</i>, in whose slot's queue its jobs run. At first that is the key
 * itself. A job with several such keys gives them all the best of their anchors, so that jobs which
 * would conflict meet in one queue, and all nodes choose the same one. Owned by the loop.
 */
final class Contention {
  /** After this time, a key needs another conflict, which costs about three commits. */
  static final long NANOS = 2_000_000_000L;

  private static final int KEYS_MAX = 1_024;

  /** The source of a blocking pop comes first, because its producers know no other key. */
  private static final Comparator<Anchor> BEST_FIRST =
      Comparator.comparing((Anchor anchor) -> !anchor.isSource())
          .thenComparingInt(anchor -> KeySlot.slot(anchor.key()))
          .thenComparing((one, other) -> Long.signum(other.untilNanos() - one.untilNanos()));

  /** It keeps its end when it is passed on, so that none outlives the jobs that gave rise to it. */
  private record Anchor(ByteString key, boolean isSource, long untilNanos) {}

  private final Store store;
  private final Map<ByteString, Anchor> anchors = new LinkedHashMap<>();

  /** The oldest comes first. */
  private final Map<ByteString, Long> untilNanos = new LinkedHashMap<>();

  Contention(Store store) {
    this.store = store;
  }

  /** Nodes of an earlier level take no guests. */
  void note(List<ByteString> keys) {
    if (store.level().getAsInt() < FeatureLevel.SIXTH) {
      return;
    }
    for (ByteString key : keys) {
      untilNanos.remove(key);
      untilNanos.put(key, store.loop().nanoTime() + NANOS);
    }
    prune();
  }

  void forget(List<ByteString> keys) {
    keys.forEach(untilNanos::remove);
    keys.forEach(anchors::remove);
  }

  /** Whether one of the keys is contended. */
  boolean covers(List<ByteString> keys) {
    if (untilNanos.isEmpty()) {
      return false;
    }
    prune();
    return keys.stream().anyMatch(untilNanos::containsKey);
  }

  /** Empty if the key is not contended. */
  Optional<ByteString> anchorOf(ByteString key) {
    return covers(List.of(key)) ? Optional.of(currentAnchor(key).key()) : Optional.empty();
  }

  /** Gives the contended keys of a job one anchor. Empty if it has none. */
  Optional<ByteString> join(Job job) {
    if (!covers(job.keys())) {
      return Optional.empty();
    }
    List<Anchor> choices = new ArrayList<>();
    if (job.isAttempt()) {
      // Workers stay, so their keys need no further conflict.
      note(job.keys());
      choices.add(new Anchor(job.keys().get(0), true, store.loop().nanoTime() + NANOS));
    }
    List<ByteString> contended = job.keys().stream().filter(untilNanos::containsKey).toList();
    contended.forEach(key -> choices.add(currentAnchor(key)));
    Optional<Anchor> best = choices.stream().min(BEST_FIRST);
    best.ifPresent(anchor -> contended.forEach(key -> anchors.put(key, anchor)));
    return best.map(Anchor::key);
  }

  private Anchor currentAnchor(ByteString key) {
    long now = store.loop().nanoTime();
    return Optional.ofNullable(anchors.get(key))
        .filter(anchor -> anchor.untilNanos() - now > 0)
        .orElseGet(() -> new Anchor(key, false, now + NANOS));
  }

  private void prune() {
    long now = store.loop().nanoTime();
    while (!untilNanos.isEmpty()) {
      Map.Entry<ByteString, Long> oldest = untilNanos.entrySet().iterator().next();
      if (oldest.getValue() - now > 0 && untilNanos.size() <= KEYS_MAX) {
        return;
      }
      forget(List.of(oldest.getKey()));
    }
  }
}
