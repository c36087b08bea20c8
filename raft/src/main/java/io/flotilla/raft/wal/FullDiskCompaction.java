package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import java.util.List;

/**
 * Lets the log make room on a full disk by itself.
 *
 * <p>Segments go once their groups have written checkpoints, for which the log leaves space. But
 * the marks that say so would wait behind the appends that wait for space. So they overtake them,
 * and so do copies of what else pins the oldest segment, into space that is always kept claimed. A
 * mark may come early: it speaks of a checkpoint, not of entries, and those it covers are skipped
 * when their turn comes. So may the reset of a broken log: a leader has sent what takes its place.
 * Log loop only.
 */
final class FullDiskCompaction {
  private final WalCleaner cleaner;
  private final Batch batch;

  FullDiskCompaction(WalConfig config, WalCleaner cleaner) {
    this.cleaner = cleaner;
    this.batch = new Batch(config.carryBytes());
  }

  /** Writes what is news among {@code waiting} and makes room, and lets go of what that frees. */
  void bring(List<WalRecord> waiting, LogTail tail, LogIndex index) throws DiskException {
    for (WalRecord record : waiting) {
      if (record instanceof WalRecord.Compacted mark) {
        index
            .find(mark.group())
            .filter(group -> group.compacted().index() < mark.position().index())
            .ifPresent(group -> batch.add(group, RecordKind.COMPACTED, mark));
      } else if (record instanceof WalRecord.Reset reset) {
        index
            .find(reset.group())
            .filter(GroupIndex::isBroken)
            .ifPresent(group -> batch.add(group, RecordKind.RESET, reset));
      }
    }
    write(tail, index);
    if (tail.segmentCount() > 1 && cleaner.empty(tail.oldest(), batch, index)) {
      write(tail, index);
    }
    batch.clear();
    tail.deleteUnneeded();
  }

  private void write(LogTail tail, LogIndex index) throws DiskException {
    if (!batch.isEmpty() && tail.hasReserve(batch.length())) {
      tail.write(batch, index);
    }
    batch.clear();
  }
}
