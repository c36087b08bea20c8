package io.flotilla.raft.wal;

import io.flotilla.base.check.Check;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.log.HardState;
import java.util.Optional;

/**
 * The locations of one group's live records: its {@linkplain EntryRuns entries}, hard state,
 * compaction mark and loss mark.
 *
 * <p>Each location pins its segment; an unpinned segment holds no live record. Recovery and
 * appending use the same methods, so a restart rebuilds the same index. Its size is bounded by the
 * uncompacted log. Log loop only.
 */
final class GroupIndex {
  private final GroupId group;
  private HardState hardState = HardState.NONE;
  private Optional<Segment> hardAt = Optional.empty();
  private LogPosition compacted = LogPosition.ZERO;
  private Optional<Segment> compactedAt = Optional.empty();
  private Optional<Loss> lost = Optional.empty();

  /** Set from a loss mark until the next reset: the entries may have gaps. */
  private boolean isBroken;

  /** Entries after this index stay live even if the compaction mark covers them. */
  private long keptAfter = Wal.NOTHING_KEPT;

  /** Whether entries that the compaction mark covers were written after it. */
  private boolean isMarkEarly;

  private final EntryRuns runs = new EntryRuns();
  private final CoveredEntries covered = new CoveredEntries();
  private long lastRecord;
  private boolean hasHole;
  private boolean removed;
  private int slot;
  private long firstInBatch;

  /** A loss mark and its location: entries up to {@code upTo} may be missing. */
  record Loss(LogPosition upTo, Segment segment, int offset) {}

  GroupIndex(GroupId group) {
    this.group = group;
  }

  GroupId group() {
    return group;
  }

  HardState hardState() {
    return hardState;
  }

  LogPosition compacted() {
    return compacted;
  }

  /** The loss mark, if acknowledged entries may be missing. */
  Optional<Loss> lost() {
    return lost;
  }

  /** Whether the entries are the unusable remains of a damaged log. */
  boolean isBroken() {
    return isBroken;
  }

  /** The live entries. */
  EntryRuns runs() {
    return runs;
  }

  CoveredEntries covered() {
    return covered;
  }

  /**
   * Whether the compaction mark must be written again. It has overtaken entries that may be stale,
   * and once its segment is gone, a replay would take those for {@link CoveredEntries}.
   */
  boolean isMarkEarly() {
    return isMarkEarly && !isBroken;
  }

  /** Index of the last entry, or of the compaction mark if no entry follows it. */
  long lastIndex() {
    return Math.max(compacted.index(), runs.lastIndex(0));
  }

  /** Number of the group's last record; they grow by one from record to record. */
  long lastRecord() {
    return lastRecord;
  }

  long nextRecord() {
    return ++lastRecord;
  }

  void sawRecord(long number) {
    hasHole |= lastRecord > 0 && number != lastRecord + 1;
    lastRecord = number;
  }

  /** Whether nothing followed the group's removal. */
  boolean isRemoved() {
    return removed;
  }

  /** This group's position in the group table of the last batch that included it. */
  int slot() {
    return slot;
  }

  /** A batch lists this group at {@code place}. */
  void touched(int place) {
    slot = place;
  }

  /** The records that follow are in one batch. */
  void beginBatch() {
    firstInBatch = lastRecord + 1;
  }

  /** Number of the group's first record in the batch that was begun last. */
  long firstInBatch() {
    return firstInBatch;
  }

  boolean pins(Segment segment) {
    return isAt(hardAt, segment)
        || isAt(compactedAt, segment)
        || lostPins(segment)
        || runs.pin(segment);
  }

  boolean hardPins(Segment segment) {
    return isAt(hardAt, segment);
  }

  boolean compactedPins(Segment segment) {
    return isAt(compactedAt, segment);
  }

  boolean lostPins(Segment segment) {
    return lost.isPresent() && lost.get().segment == segment;
  }

  /** Entries were appended; they replace everything from their first on. */
  void entries(EntryRuns.Run run) {
    removed = false;
    runs.cut(run.first(), Long.MAX_VALUE);
    insert(run);
  }

  /** Live entries were copied to {@code run}; later entries stay. */
  void carried(EntryRuns.Run run) {
    runs.cut(run.first(), run.last());
    insert(run);
  }

  void hard(HardState state, Segment segment) {
    removed = false;
    hardState = state;
    hardAt = moved(hardAt, segment);
  }

  /** See {@link Wal#keepAfter}. */
  void keepAfter(long last) {
    keptAfter = last;
    runs.cut(0, forgotten());
  }

  /** Index of the last entry that is no longer needed. */
  private long forgotten() {
    return Math.min(compacted.index(), keptAfter);
  }

  void compacted(LogPosition position, Segment segment) {
    removed = false;
    if (position.index() >= compacted.index()) {
      if (!isBroken) {
        covered.add(runs, compacted.index(), position);
      }
      isMarkEarly = false;
      compacted = position;
      runs.cut(0, forgotten());
      compactedAt = moved(compactedAt, segment);
    }
  }

  void reset(LogPosition position, Segment segment) {
    removed = false;
    isBroken = false;
    forgetEntries();
    compacted = position;
    compactedAt = moved(compactedAt, segment);
  }

  /**
   * Records a loss mark; position zero clears it. The remaining entries stay until a leader
   * replaces them, because they may be the only copy.
   */
  void lost(Loss loss) {
    stillLost(loss);
    isBroken |= lost.isPresent();
    hasHole &= lost.isEmpty();
    if (isBroken) {
      covered.clear();
    }
  }

  void stillLost(Loss loss) {
    removed = false;
    lost.ifPresent(before -> before.segment.unpin());
    lost = Optional.of(loss).filter(some -> !some.upTo.equals(LogPosition.ZERO));
    lost.ifPresent(now -> now.segment.pin());
  }

  /** Unpins all segments and resets all state: the same batch may create the group again. */
  void removed() {
    removed = true;
    isBroken = false;
    lost.ifPresent(loss -> loss.segment.unpin());
    lost = Optional.empty();
    forgetEntries();
    hardState = HardState.NONE;
    compacted = LogPosition.ZERO;
    hardAt.ifPresent(Segment::unpin);
    compactedAt.ifPresent(Segment::unpin);
    hardAt = Optional.empty();
    compactedAt = Optional.empty();
  }

  /**
   * Whether the entries after the compaction mark have no gap, and neither have the record numbers
   * since the last loss mark.
   */
  boolean isWhole() {
    return !hasHole && runs.follow(compacted.index());
  }

  private void forgetEntries() {
    runs.cut(0, Long.MAX_VALUE);
    covered.clear();
    keptAfter = Wal.NOTHING_KEPT;
    isMarkEarly = false;
  }

  private void insert(EntryRuns.Run run) {
    removed = false;
    isMarkEarly |= run.first() <= compacted.index();
    if (run.last() <= forgotten()) {
      return;
    }
    EntryRuns.Run live = run.within(forgotten() + 1, run.last());
    Check.that(live.first() <= live.last(), "empty run of %s", group);
    runs.insert(live);
  }

  private static Optional<Segment> moved(Optional<Segment> from, Segment to) {
    from.ifPresent(Segment::unpin);
    to.pin();
    return Optional.of(to);
  }

  private static boolean isAt(Optional<Segment> place, Segment segment) {
    return place.isPresent() && place.get() == segment;
  }
}
