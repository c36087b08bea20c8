package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Shrinks a log whose files are mostly dead. It ends the current segment early, copies the live
 * records into the new one, and deletes all other files. A busy log keeps them, because reusing a
 * file is cheaper than filling a new one with zeros. Log loop only.
 */
final class LogTrim {
  /** Room for a group's hard state and marks, and for its line in the header of a batch. */
  private static final int GROUP_BYTES = 256;

  private final WalConfig config;
  private final LogTail tail;
  private final LogIndex index;
  private final WalCleaner cleaner;
  private Optional<Consumer<Optional<DiskException>>> waiting = Optional.empty();
  private boolean isUrgent;

  /** The segments below this one are being emptied; 0 if none are. */
  private long firstKept;

  LogTrim(WalConfig config, LogTail tail, LogIndex index, WalCleaner cleaner) {
    this.config = config;
    this.tail = tail;
    this.index = index;
    this.cleaner = cleaner;
  }

  /** Returns whether the log must be flushed; if not, {@code then} has been called. */
  boolean request(boolean urgent, Consumer<Optional<DiskException>> then) {
    isUrgent = urgent;
    waiting = Optional.of(then);
    // Compaction marks that wait in the queue can only add to the gain, so the live part is left
    // out of this first look.
    if (!isWorthIt(0)) {
      end(Optional.empty());
    }
    return waiting.isPresent();
  }

  /** Puts live records into {@code batch}, which must be empty; false if no trim is running. */
  boolean addTo(Batch batch) throws DiskException {
    boolean isRunning = tail.oldest().id() < firstKept;
    if (isRunning) {
      cleaner.drain(tail.oldest(), batch, index);
    }
    return isRunning;
  }

  /**
   * Begins or ends a requested trim, between two batches. Returns whether it needs more batches.
   */
  boolean goesOn() throws DiskException {
    if (waiting.isPresent() && firstKept == 0) {
      begin();
    }
    if (firstKept > 0 && tail.oldest().id() >= firstKept) {
      tail.deleteUnused();
      end(Optional.empty());
    }
    return waiting.isPresent();
  }

  /** Reports the result, if a trim was requested. */
  void end(Optional<DiskException> failure) {
    waiting.ifPresent(then -> then.accept(failure));
    waiting = Optional.empty();
    firstKept = 0;
  }

  private void begin() throws DiskException {
    long liveBytes =
        index.all().stream().mapToLong(each -> GROUP_BYTES + each.runs().bytes()).sum();
    if (!isWorthIt(liveBytes)) {
      end(Optional.empty());
    } else if (liveBytes > config.segmentBytes() / 4) {
      // Checkpoints or a follower will soon release it.
      tail.releaseCovered();
      tail.deleteUnneeded();
      tail.deleteUnused();
      end(Optional.empty());
    } else {
      rollOver((int) (liveBytes + liveBytes / 8) + config.carryBytes() + 2 * BatchHeader.ALIGN);
    }
  }

  private void rollOver(int bytes) throws DiskException {
    try {
      tail.rollOverEarly(Math.min(bytes, config.segmentBytes()));
      tail.releaseCovered();
      firstKept = tail.current().id();
    } catch (DiskException.Full full) {
      tail.releaseCovered();
      end(Optional.of(full));
      // Appends can go on in the old segment, unless the switch itself was interrupted.
      if (tail.isStalled()) {
        throw full;
      }
    }
  }

  private boolean isWorthIt(long liveBytes) {
    long aheadBytes = 2L * (config.aheadBytes() + config.carryBytes());
    long toleratedBytes = isUrgent ? aheadBytes : Math.max(aheadBytes, config.segmentBytes() / 4);
    return tail.fileBytes() > 2 * liveBytes + toleratedBytes;
  }
}
