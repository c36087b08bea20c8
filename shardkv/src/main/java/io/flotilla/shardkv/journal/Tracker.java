package io.flotilla.shardkv.journal;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.request.RangeRequests;
import io.flotilla.internal.v1.JournalPart;
import io.flotilla.v1.DeleteRangeResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Refusal;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** What this node has seen of one operation, or of those in one summary. Owned by the loop. */
final class Tracker {
  /** A client has 16 steps under way at most, and repeats only those. */
  private static final int ANSWERS_KEPT = 64;

  private static final long MILLI_NANOS = 1_000_000;

  /** The clocks of different groups, of which one dates the cuts, may differ by this much. */
  private static final long MARGIN_MILLIS = 100;

  private record Step(int shard, long sequence) {}

  /** Its id is 0 as long as it has no entry of its own. */
  final JournalPart.Builder part;

  final JournalPart key;
  private final BitSet finished = new BitSet();
  private final BitSet counted = new BitSet();
  private final Set<Step> answered = new LinkedHashSet<>();
  private long firstNanos;
  private long lastNanos;
  private int pending;

  /** The magnitude with which it has last asked for an entry. */
  int askedMagnitude = -1;

  /** When this node or another has last seen a step. */
  long activeNanos;

  boolean isPublished;
  boolean isLogged;

  Tracker(JournalPart first, long nowNanos) {
    this.part = first.toBuilder();
    this.key = JournalEntry.keyOf(first);
    this.firstNanos = nowNanos;
    changed(nowNanos);
  }

  boolean hasEntry() {
    return part.getId() != 0;
  }

  /** Whether the caller has begun the same delete again: it returns to a shard that was done. */
  boolean isRepeatedBy(Operation step) {
    return step.getShard() >= 0 && finished.get(step.getShard()) && !answered.contains(idOf(step));
  }

  /** Whether this was a delete within one tag, and so within one shard, which is done. */
  boolean isComplete() {
    return pending == 0 && !finished.isEmpty() && KeySlot.hasTag(part.getPrefix());
  }

  void arrived(ByteString from, long nowNanos) {
    pending++;
    if (KeyOrder.compare(from, part.getFrom()) < 0) {
      part.setFrom(from);
    }
    changed(nowNanos);
  }

  void answered(Operation step, Outcome outcome, long nowNanos) {
    pending--;
    changed(nowNanos);
    if (outcome.getRefusal().getCode() == Refusal.Code.UNKNOWN) {
      part.setUnsure(true);
    }
    // A retry gets the recorded answer again.
    if (!outcome.hasDeleteRange()
        || (step.getOp().getSession() != 0 && !answered.add(idOf(step)))) {
      return;
    }
    if (answered.size() > ANSWERS_KEPT) {
      answered.remove(answered.iterator().next());
    }
    DeleteRangeResponse answer = outcome.getDeleteRange();
    part.setKeys(part.getKeys() + answer.getDeleted());
    if (answer.getDeleted() > 0) {
      counted.set(step.getShard());
    }
    if (!answer.hasCeiling() && !answer.getMore()) {
      finished.set(step.getShard());
    }
  }

  /** Adds an operation to this summary. */
  void include(Tracker other, long nowNanos) {
    part.setKeys(part.getKeys() + other.part.getKeys())
        .setUnsure(part.getUnsure() || other.part.getUnsure())
        .setPrefix(JournalEntry.commonPrefix(part.getPrefix(), other.sharedPrefix()));
    firstNanos = Math.min(firstNanos, other.firstNanos);
    changed(nowNanos);
  }

  ByteString sharedPrefix() {
    return RangeRequests.sharedPrefix(part.getPrefix(), part.getFrom(), part.getTo());
  }

  void changed(long nowNanos) {
    lastNanos = nowNanos;
    activeNanos = nowNanos;
    part.setEnded(false);
    isPublished = false;
    isLogged = false;
  }

  /** For how long no step has been under way here. */
  long idleNanos(long nowNanos) {
    return pending > 0 ? 0 : nowNanos - lastNanos;
  }

  /**
   * The next version of the part.
   *
   * @param offsetMillis the wall clock minus the loop's clock
   */
  JournalPart publish(long offsetMillis) {
    isPublished = true;
    return part.setVersion(part.getVersion() + 1)
        .setFirstMs(firstNanos / MILLI_NANOS + offsetMillis - MARGIN_MILLIS)
        .setLastMs(lastNanos / MILLI_NANOS + offsetMillis)
        .setShards(ByteString.copyFrom(counted.toByteArray()))
        .build();
  }

  private static Step idOf(Operation step) {
    return new Step(step.getShard(), step.getOp().getSeq());
  }
}
