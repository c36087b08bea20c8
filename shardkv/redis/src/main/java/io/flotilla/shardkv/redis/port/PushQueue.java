package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.shardkv.redis.channels.Payload;
import java.util.ArrayDeque;

/**
 * The unsent messages of a subscriber, and the replies behind them. A stream copies what it is
 * given, so it gets them in slices while it is writable, and the rest stays shared with the other
 * subscribers. Owned by the loop.
 */
final class PushQueue {
  private static final int SLICE_BYTES = 16 << 10;

  /** Each receiver pays for a smaller payload, which is cheaper than keeping track of it. */
  private static final int SHARED_BYTES_MIN = 1 << 10;

  /** The memory of a {@link Share}. */
  private static final int SHARE_BYTES = 128;

  private final ByteStream stream;
  private final Runnable onCharge;

  /**
   * The messages that have begun to leave, and replies. A connection that ends still sends them.
   */
  private ByteString committed = ByteString.EMPTY;

  /** The messages after those. */
  private ByteString waiting = ByteString.EMPTY;

  private final ArrayDeque<Share> shares = new ArrayDeque<>();
  private long sentBytes;

  /** The size of the payloads of all shares, and of those that this connection pays for. */
  private long sharedBytes;

  private long paidBytes;

  /** A payload in this queue. */
  private final class Share implements Payload.Holder {
    private final Payload payload;

    /** The {@link #sentBytes} at which it begins. */
    private final long start;

    private boolean pays;

    Share(Payload payload, long start) {
      this.payload = payload;
      this.start = start;
    }

    @Override
    public void charge() {
      pays = true;
      paidBytes += payload.size();
      onCharge.run();
    }

    void release() {
      sharedBytes -= payload.size();
      paidBytes -= pays ? payload.size() : 0;
      payload.release(this);
    }
  }

  /**
   * @param onCharge runs when {@link #heldBytes} has grown by a payload, and must not call back
   */
  PushQueue(ByteStream stream, Runnable onCharge) {
    this.stream = stream;
    this.onCharge = onCharge;
  }

  /** By how much {@link #add} would raise {@link #heldBytes}. */
  static long costOf(ByteString message, Payload payload) {
    return (long) message.size() - (payload.isPaid() ? payload.size() - SHARE_BYTES : 0);
  }

  /** Queues a message, which ends with its payload. */
  void add(ByteString message, Payload payload) {
    waiting = waiting.concat(message);
    if (payload.size() >= SHARED_BYTES_MIN) {
      Share share = new Share(payload, sentBytes + unsentBytes() - payload.size());
      shares.add(share);
      sharedBytes += payload.size();
      payload.hold(share);
    }
  }

  boolean isEmpty() {
    return unsentBytes() == 0;
  }

  long waitingBytes() {
    return waiting.size();
  }

  /** The memory that this connection answers for. */
  long heldBytes() {
    long sentOfFirst = shares.isEmpty() ? 0 : Math.max(0, sentBytes - shares.getFirst().start);
    long ownBytes = unsentBytes() - (sharedBytes - sentOfFirst);
    return ownBytes + paidBytes + (long) shares.size() * SHARE_BYTES;
  }

  /** Sends as much as the stream takes. {@code replies} follow all messages so far. */
  void send(ByteString replies) {
    if (!replies.isEmpty()) {
      commit(replies);
    }
    while (!isEmpty() && stream.isWritable()) {
      if (committed.isEmpty()) {
        commit(ByteString.EMPTY);
      }
      write(Math.min(SLICE_BYTES, committed.size()));
    }
  }

  /** Gives the stream all that is committed if there is room for its copy, and drops the rest. */
  void finish() {
    if (!committed.isEmpty() && stream.memory().hasRoom(committed.size())) {
      write(committed.size());
    }
    clear();
  }

  void clear() {
    committed = ByteString.EMPTY;
    waiting = ByteString.EMPTY;
    while (!shares.isEmpty()) {
      shares.remove().release();
    }
  }

  private void commit(ByteString replies) {
    committed = committed.concat(waiting).concat(replies);
    waiting = ByteString.EMPTY;
  }

  private void write(int bytes) {
    stream.write(committed.substring(0, bytes));
    committed = committed.substring(bytes);
    sentBytes += bytes;
    while (!shares.isEmpty()
        && shares.getFirst().start + shares.getFirst().payload.size() <= sentBytes) {
      shares.remove().release();
    }
  }

  private long unsentBytes() {
    return (long) committed.size() + waiting.size();
  }
}
