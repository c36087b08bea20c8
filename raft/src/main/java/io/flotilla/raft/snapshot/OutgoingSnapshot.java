package io.flotilla.raft.snapshot;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.raft.core.message.Message;

/**
 * Sends one checkpoint to one follower, a chunk at a time. The follower names each next offset, so
 * the transfer can resume and is paced by the follower's disk. Owned by the group's loop.
 */
public final class OutgoingSnapshot {
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int TICKS_BEFORE_RESEND = 10;

  /** Resends before a silent follower counts as dead; 5.5 s with the default heartbeat. */
  private static final int RESENDS_UNANSWERED_MAX = 10;

  /**
   * Resends to a follower that replies but makes no progress; half an hour with the default
   * heartbeat. A hung disk looks like a slow one, and aborting too early could restart the transfer
   * forever. So this exceeds any expected installation: 180 GB at 100 MB/s. Aborting late only pins
   * an old checkpoint and a bounded amount of log.
   */
  private static final int RESENDS_IN_PLACE_MAX = 3_600;

  /** Where chunks and the end of the transfer go. */
  public interface Port {
    /** Sends a chunk of the snapshot to the follower. */
    void send(SnapshotSource source, long offset, ByteString bytes);

    /** The transfer is over without success: the follower must be probed again. */
    void failed();
  }

  private final SnapshotSource source;
  private final SnapshotLoops loops;
  private final Port port;
  private long offset;
  private int quietTicks;
  private int resendsUnanswered;
  private int resendsInPlace;
  private boolean isReading;
  private boolean isOver;

  /** Starts to send {@code source} from its first byte; closes it in the end. */
  public OutgoingSnapshot(SnapshotSource source, SnapshotLoops loops, Port port) {
    this.source = source;
    this.loops = loops;
    this.port = port;
    sendFrom(0);
  }

  /** The follower answered; it wants the bytes from {@code reply.nextOffset()} on. */
  public void onReply(Message.SnapshotReply reply) {
    if (isOver || !reply.snapshot().equals(source.header().position())) {
      return;
    }
    if (reply.installed()) {
      close();
      return;
    }
    resendsUnanswered = 0;
    long next = Math.max(0, Math.min(reply.nextOffset(), source.length()));
    if (next != offset) {
      // Only for a new offset: a duplicate reply must not duplicate the transfer.
      resendsInPlace = 0;
      sendFrom(next);
    }
  }

  /** Resends the last chunk after a timeout, because chunks and replies may be lost. */
  public void tick() {
    if (isOver || isReading || ++quietTicks < TICKS_BEFORE_RESEND) {
      return;
    }
    resendsUnanswered++;
    resendsInPlace++;
    if (resendsUnanswered > RESENDS_UNANSWERED_MAX || resendsInPlace > RESENDS_IN_PLACE_MAX) {
      fail();
    } else {
      sendFrom(offset);
    }
  }

  /** The last entry in the snapshot. */
  public LogPosition position() {
    return source.header().position();
  }

  public boolean isOver() {
    return isOver;
  }

  /** Ends the transfer and unpins the checkpoint. */
  public void close() {
    if (!isOver) {
      isOver = true;
      source.close();
    }
  }

  private void sendFrom(long from) {
    if (isReading) {
      return;
    }
    offset = from;
    quietTicks = 0;
    isReading = true;
    loops.files().execute(() -> read(from));
  }

  private void read(long from) {
    try {
      ByteString bytes = source.read(from, CHUNK_BYTES);
      loops.loop().execute(() -> send(from, bytes));
    } catch (DiskException unreadable) {
      loops.loop().execute(this::fail);
    }
  }

  private void send(long from, ByteString bytes) {
    isReading = false;
    if (!isOver) {
      port.send(source, from, bytes);
    }
  }

  private void fail() {
    if (!isOver) {
      close();
      port.failed();
    }
  }
}
