package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Copies the live records of cold groups out of the oldest segment, so that it can be deleted.
 *
 * <p>The copies join batches that are written anyway, and never exceed the appended bytes. So write
 * amplification is at most two. Log loop only.
 */
final class WalCleaner {
  private final WalConfig config;
  private final EntryReader reader;
  private final Deque<GroupIndex> cold = new ArrayDeque<>();
  private long target;
  private long credit;

  WalCleaner(WalConfig config, EntryReader reader) {
    this.config = config;
    this.reader = reader;
  }

  /** Each appended byte earns the credit to copy one byte. */
  void earn(int bytes) {
    credit = Math.min(config.segmentBytes(), credit + bytes);
  }

  /** Puts live records of the oldest segment into {@code batch}, which must be empty. */
  void addTo(Batch batch, LogTail tail, LogIndex index) throws DiskException {
    if (tail.segmentCount() > config.maxSegments() && credit > 0) {
      drain(tail.oldest(), batch, index);
      credit -= batch.isEmpty() ? 0 : batch.length();
    }
  }

  /** Puts the next live records of {@code oldest} into {@code batch}, which must be empty. */
  void drain(Segment oldest, Batch batch, LogIndex index) throws DiskException {
    if (target != oldest.id()) {
      target = oldest.id();
      cold.clear();
      for (GroupIndex group : index.all()) {
        if (group.pins(oldest)) {
          cold.add(group);
        }
      }
    }
    while (!cold.isEmpty() && carry(cold.peek(), oldest, batch)) {
      cold.remove();
    }
  }

  /** Puts all that is live in {@code segment} into {@code batch}; false if it does not fit. */
  boolean empty(Segment segment, Batch batch, LogIndex index) throws DiskException {
    for (GroupIndex group : index.all()) {
      if (group.pins(segment)
          && (group.runs().bytesIn(segment) > batch.freeBytes(group)
              || !carry(group, segment, batch))) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether all of the group's live records in the segment were copied. */
  private boolean carry(GroupIndex group, Segment from, Batch batch) throws DiskException {
    boolean fits = true;
    if (group.hardPins(from)) {
      WalRecord record = new WalRecord.Hard(group.group(), group.hardState());
      fits = batch.add(group, RecordKind.HARD, record);
    }
    if (group.compactedPins(from)) {
      WalRecord record = new WalRecord.Compacted(group.group(), group.compacted());
      fits &= batch.add(group, RecordKind.COMPACTED, record);
    }
    if (group.lostPins(from)) {
      WalRecord record = new WalRecord.Lost(group.group(), group.lost().orElseThrow().upTo());
      fits &= batch.add(group, group.isBroken() ? RecordKind.LOST : RecordKind.STILL_LOST, record);
    }
    for (EntryRuns.Run run : group.runs().all()) {
      if (!fits || batch.length() > config.carryBytes()) {
        return false;
      }
      if (run.segment() == from) {
        List<Entry> live = reader.read(group, run.first(), run.last() + 1, Integer.MAX_VALUE);
        WalRecord.Entries record = new WalRecord.Entries(group.group(), live);
        int taken = 0;
        while (fits && taken < live.size()) {
          int next =
              batch.addEntries(group, RecordKind.CARRIED, record, taken, config.maxRecordBytes());
          fits = next > taken;
          taken = next;
        }
      }
    }
    return fits;
  }
}
