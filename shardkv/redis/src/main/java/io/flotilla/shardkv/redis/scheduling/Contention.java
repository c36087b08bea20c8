package io.flotilla.shardkv.redis.scheduling;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.shardkv.redis.commit.Job;
import io.flotilla.shardkv.redis.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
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
 * would conflict meet in one queue, and all nodes choose the same one. The keys of a
 * <i>structure</i> need no conflict first. Owned by the loop.
 */
final class Contention {
  /** After this time, a key needs another conflict, which costs about three commits. */
  static final long NANOS = 2_000_000_000L;

  private static final int KEYS_MAX = 1_024;

  /** A script that declares so many keys works on one structure, such as a queue of BullMQ. */
  private static final int STRUCTURE_KEYS_MIN = 6;

  /** Where an anchor comes from, the best first. */
  private enum Reason {
    /** The common prefix of a structure's keys, which all its scripts find at every node. */
    STRUCTURE,
    /** The source of a blocking pop, whose producers know no other key. */
    SOURCE,
    CONFLICT
  }

  private static final Comparator<Anchor> BEST_FIRST =
      Comparator.comparing(Anchor::reason)
          .thenComparingInt(anchor -> KeySlot.slot(anchor.key()))
          .thenComparing((one, other) -> Long.signum(other.untilNanos() - one.untilNanos()));

  /** It keeps its end when it is passed on, so that none outlives the jobs that gave rise to it. */
  private record Anchor(ByteString key, Reason reason, long untilNanos) {}

  private final Store store;
  private final Map<ByteString, Anchor> anchors = new LinkedHashMap<>();

  /** The oldest comes first. */
  private final Map<ByteString, Long> untilNanos = new LinkedHashMap<>();

  Contention(Store store) {
    this.store = store;
  }

  /** Nodes of an earlier level take no forwarded jobs. */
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
    long until = store.loop().nanoTime() + NANOS;
    if (job.isAttempt()) {
      choices.add(new Anchor(job.keys().get(0), Reason.SOURCE, until));
    }
    structureOf(job).ifPresent(prefix -> choices.add(new Anchor(prefix, Reason.STRUCTURE, until)));
    if (!choices.isEmpty()) {
      // Workers stay, so their keys need no further conflict.
      note(job.keys());
    }
    List<ByteString> contended = job.keys().stream().filter(untilNanos::containsKey).toList();
    contended.forEach(key -> choices.add(currentAnchor(key)));
    Optional<Anchor> best = choices.stream().min(BEST_FIRST);
    best.ifPresent(anchor -> contended.forEach(key -> anchors.put(key, anchor)));
    return best.map(Anchor::key);
  }

  /**
   * Takes the keys of a structure for contended at once, because a conflict in so many shards can
   * cost seconds. Returns whether it has done so.
   */
  boolean noteStructure(Job job) {
    if (structureOf(job).isEmpty()) {
      return false;
    }
    note(job.keys());
    return covers(job.keys());
  }

  /** Keys of one slot need no prefix, because any of them leads there. */
  private static Optional<ByteString> structureOf(Job job) {
    List<ByteString> keys = job.keys();
    if (!job.rule().hasScript()
        || keys.size() < STRUCTURE_KEYS_MIN
        || keys.size() > KeyQueues.SPREAD_KEYS_MAX
        || keys.stream().mapToInt(KeySlot::slot).distinct().count() == 1) {
      return Optional.empty();
    }
    ByteString lowest = Collections.min(keys, KeyOrder.UNSIGNED);
    ByteString highest = Collections.max(keys, KeyOrder.UNSIGNED);
    int length = Arrays.mismatch(lowest.toByteArray(), highest.toByteArray());
    return Optional.of(lowest.substring(0, length)).filter(prefix -> !prefix.isEmpty());
  }

  private Anchor currentAnchor(ByteString key) {
    long now = store.loop().nanoTime();
    return Optional.ofNullable(anchors.get(key))
        .filter(anchor -> anchor.untilNanos() - now > 0)
        .orElseGet(() -> new Anchor(key, Reason.CONFLICT, now + NANOS));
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
