package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.log.HardState;

/**
 * Repairs a log with corrupt batches. It first appends a mark for each group that may have lost
 * records, then overwrites the damaged batches with empty ones. Log loop only.
 *
 * <p>A replica that has lost entries must not vote until it has them again (5.4.1). A replica that
 * has lost its vote must not vote again in that term (5.2). The current leader's term is no bound
 * for it: the replica may have voted in a later, undecided election. But every batch records the
 * highest term of all groups, and damage counts as corruption only if a later batch survives. That
 * bounds the term of a lost vote. The replica enters the next term, in which it cannot have voted.
 *
 * <p>The new term also deposes a leader that relies on the lost entries and would never resend
 * them. Entries committed in a later term come from a leader elected without this replica. Once one
 * of them is durable here, no acknowledged entry is missing.
 *
 * <p>Every start repairs all damage that it sees. After a crash at any point the repair is
 * repeated; marking a group twice is harmless.
 */
final class LogRepair {
  private final WalConfig config;
  private final long store;
  private final LogTail tail;

  /** Heals the log that ends with {@code tail}; all that can be read of it is synced. */
  LogRepair(WalConfig config, long store, LogTail tail) {
    this.config = config;
    this.store = store;
    this.tail = tail;
  }

  /** Marks the groups that may have lost something, durably. */
  void mark(SuspectGroups suspects) throws DiskException {
    long term = tail.watermarks().highestTerm();
    LogIndex index = new LogIndex();
    Batch batch = new Batch(config.maxBatchBytes());
    for (GroupId suspect : suspects.found()) {
      GroupIndex group = index.of(suspect);
      group.sawRecord(suspects.lastRecord(suspect));
      if (batch.freeBytes(group) < config.maxBatchBytes() / 2) {
        write(batch, index);
      }
      HardState unspent = new HardState(term + 1, 0, 0);
      LogPosition upTo = new LogPosition(term, WalRecord.Lost.UNKNOWN_INDEX);
      // SAFETY lost-votes-are-outlived: no vote is given in a term in which one may be forgotten
      batch.add(group, RecordKind.HARD, new WalRecord.Hard(suspect, unspent));
      // SAFETY lost-entries-are-told: a replica that lost entries must not vote without them
      batch.add(group, RecordKind.LOST, new WalRecord.Lost(suspect, upTo));
    }
    write(batch, index);
    // Otherwise corruption of the marks would look like a torn write once the damage is gone.
    tail.confirm();
  }

  private void write(Batch batch, LogIndex index) throws DiskException {
    if (!batch.isEmpty()) {
      if (!tail.hasReserve(batch.length())) {
        tail.claimSpace(batch.length());
      }
      tail.write(batch, index);
    }
  }

  /**
   * Writes an empty batch over a damaged region. A torn write here is harmless: the region stays
   * damaged, and all its losses are already marked.
   */
  void fill(Gaps.Patch patch) throws DiskException {
    Segment segment = patch.segment();
    int length = Math.max(patch.length(), BatchHeader.ALIGN);
    LogWatermarks watermarks = tail.watermarks().before(patch.first(), patch.records());
    BatchHeader.Place place =
        new BatchHeader.Place(store, segment.id(), patch.offset(), watermarks);
    segment.claim(patch.offset() + length, BatchHeader.ALIGN, Integer.MAX_VALUE);
    segment.continueAt(patch.offset());
    segment.write(BatchHeader.empty(length, patch.first(), patch.last(), place));
    segment.sync();
  }
}
