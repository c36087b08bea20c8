package io.flotilla.shardkv.service.replica;

import io.flotilla.base.runtime.Alarm;
import io.flotilla.shardkv.service.call.Admission;
import io.flotilla.shardkv.service.call.PendingOperation;
import io.flotilla.shardkv.service.queue.WaitQueue;
import io.flotilla.shardkv.service.queue.WaitingRoom;

/**
 * Makes writes take turns while those of clients fill half of the room in one group's log. Raft
 * would refuse whichever write finds the log full. Owned by the loop.
 */
public final class LogGate {
  private static final int WAITING_MAX = 65_536;

  private final WaitQueue waits;
  private final long bytesMax;
  private final Alarm release;
  private long bytes;
  private boolean isReleasing;

  /** {@code logBytesMax} is the group's limit on entries that are not applied yet. */
  LogGate(WaitingRoom room, long logBytesMax) {
    this.waits = room.slots("room in the log of its group", WAITING_MAX);
    this.bytesMax = Math.max(1, logBytesMax / 2);
    this.release = new Alarm(room.loop(), this::release);
  }

  /**
   * Returns true if the write may go on. Otherwise it was refused, or is admitted again later. A
   * decision with participants passes, because others wait for its locks.
   */
  public boolean pass(PendingOperation operation, Admission admission) {
    boolean hasRoom = bytes < bytesMax && (waits.calls() == 0 || isReleasing);
    if (hasRoom || operation.request().getDecide().getParticipantsCount() > 0) {
      return true;
    }
    waits.hold(operation, () -> admission.admit(operation, true));
    return false;
  }

  /** The write is being proposed. */
  public void began(PendingOperation operation) {
    bytes += operation.sizeBytes();
  }

  /** Its proposal has a result. The replica may be in the middle of a change. */
  public void ended(PendingOperation operation) {
    bytes -= operation.sizeBytes();
    if (waits.calls() > 0) {
      release.ringWithin(0);
    }
  }

  private void release() {
    isReleasing = true;
    while (bytes < bytesMax && waits.calls() > 0) {
      WaitQueue.Wait first = waits.turns().first().orElseThrow();
      waits.turns().charge(first.call().sender(), first.call().bytes());
      first.wake();
    }
    isReleasing = false;
  }
}
