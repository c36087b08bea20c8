package io.flotilla.raft.rollback;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.HistoryRecord;

/**
 * Saves a changing {@link DirectoryHistory} in the background. No request waits for it, and an idle
 * node writes nothing. Owned by the loop.
 */
public final class DirectoryHistoryWriter {
  /** A killed process forgets at most this much of its peers. */
  private static final long WRITE_NANOS = 100_000_000L;

  /** A power loss forgets at most so many writes. */
  private static final int WRITES_PER_SYNC = 10;

  private final EventLoop loop;
  private final EventLoop fileLoop;
  private final Meter meter;
  private final DirectoryHistoryFile file;
  private final DirectoryHistory history;
  private int unsyncedRounds;
  private boolean isChanged;
  private boolean isActive;
  private boolean isStopped;

  /** Continues the history that was read from {@code file}. */
  public DirectoryHistoryWriter(
      EventLoop loop, EventLoop fileLoop, Meter meter, DirectoryHistoryFile file) {
    this.loop = loop;
    this.fileLoop = fileLoop;
    this.meter = meter;
    this.file = file;
    this.history = new DirectoryHistory(file.found());
  }

  DirectoryHistory history() {
    return history;
  }

  void changed() {
    isChanged = true;
    if (!isActive) {
      isActive = true;
      round();
    }
  }

  /** Writes and syncs now. {@code then} runs on the loop, also if the disk failed. */
  void sync(Runnable then) {
    write(true, then);
  }

  void stop() {
    isStopped = true;
  }

  private void round() {
    if (isStopped || (!isChanged && unsyncedRounds == 0)) {
      isActive = false;
      return;
    }
    unsyncedRounds = (unsyncedRounds + 1) % WRITES_PER_SYNC;
    Runnable next = () -> loop.schedule(WRITE_NANOS, this::round);
    if (isChanged || unsyncedRounds == 0) {
      write(unsyncedRounds == 0, next);
    } else {
      next.run();
    }
  }

  private void write(boolean sync, Runnable then) {
    isChanged = false;
    HistoryRecord record = history.toRecord();
    fileLoop.execute(() -> {
      try {
        file.write(record, sync);
      } catch (DiskException failure) {
        meter.count("flotilla_raft_history_failures_total", 1);
        loop.execute(this::changed);
      }
      loop.execute(then);
    });
  }
}
