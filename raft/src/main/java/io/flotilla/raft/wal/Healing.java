package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.log.HardState;

/**
 * Makes a log whole again in which batches have rotted: first writes down, behind everything else,
 * which groups may have lost something; then puts empty batches where the damaged ones stood. Log
 * loop only.
 *
 * <p>A replica that has lost entries must not vote before it has them again (5.4.1), and one that
 * has lost its vote must not vote again in that term (5.2), but which term was that? Hearing a
 * leader does not tell: it may lead an earlier term than the one in which this replica has voted
 * for a candidate that is still waiting for others. But every batch names the highest term that any
 * group of this log has written down, and rot is told from a torn end only by a later batch. So the
 * term of a lost vote is at most what the surviving batches say. The replica enters the term after
 * it, in which it cannot have promised anything, with its vote unspent.
 *
 * <p>That also deposes a leader that counts on what is gone and would never send it again. Entries
 * committed in a later term are of a leader elected without this replica; when one of them is
 * durable here, nothing promised is missing any more.
 *
 * <p>Damage is never taken for known: for as long as it can be seen, a start heals it. Cut short by
 * a crash at any point, all of this is done again, and it hurts nobody to be marked twice.
 */
final class Healing {
  private final WalConfig config;
  private final long store;
  private final LogTail tail;

  /** Heals the log that ends with {@code tail}; all that can be read of it is synced. */
  Healing(WalConfig config, long store, LogTail tail) {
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
      if (batch.room(group) < config.maxBatchBytes() / 2) {
        write(batch, index);
      }
      HardState unspent = new HardState(term + 1, 0, 0);
      LogPosition upTo = new LogPosition(term, WalRecord.Lost.UNKNOWN_INDEX);
      // SAFETY lost-votes-are-outlived: no vote is given in a term in which one may be forgotten
      batch.add(group, RecordKind.HARD, new WalRecord.Hard(suspect, unspent));
      // SAFETY lost-entries-are-told: who has forgotten entries elects nobody before they are back
      batch.add(group, RecordKind.LOST, new WalRecord.Lost(suspect, upTo));
    }
    write(batch, index);
    // Else rot in the marks themselves could pass for a torn end once the damage is out of sight.
    tail.confirm();
  }

  private void write(Batch batch, LogIndex index) throws DiskException {
    if (!batch.isEmpty()) {
      if (!tail.hasReserve(batch.length())) {
        tail.makeRoom(batch.length());
      }
      tail.write(batch, index);
    }
  }

  /**
   * Puts a batch that holds nothing where others are missing. Torn by a crash it is damage like
   * what it replaces, in which by now nothing is lost that is not marked.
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
