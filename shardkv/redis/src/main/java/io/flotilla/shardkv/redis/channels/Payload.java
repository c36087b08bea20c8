package io.flotilla.shardkv.redis.channels;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The encoded body of a message, which all its receivers at a node share. Owned by the loop.
 *
 * <p>It is in memory once, so exactly one of the connections that have yet to send it pays for it.
 * If each paid, one message of 1 MB to 200 subscribers would exceed the port's budget. If each paid
 * a part, a slow one would soon keep alone what it pays little for. So the charge passes on, and
 * ends with the slowest.
 */
public final class Payload {
  /** A connection that has yet to send the payload. */
  public interface Holder {
    /** From now on, this holder pays. */
    void charge();
  }

  private final ByteString encoded;

  /** The first one pays. */
  private final SequencedSet<Holder> holders = new LinkedHashSet<>();

  Payload(ByteString encoded) {
    this.encoded = encoded;
  }

  ByteString encoded() {
    return encoded;
  }

  public int size() {
    return encoded.size();
  }

  /** Whether a further holder would get it for free. */
  public boolean isPaid() {
    return !holders.isEmpty();
  }

  public void hold(Holder holder) {
    holders.add(holder);
    if (holders.size() == 1) {
      holder.charge();
    }
  }

  public void release(Holder holder) {
    boolean hasPaid = holders.getFirst().equals(holder);
    holders.remove(holder);
    if (hasPaid && !holders.isEmpty()) {
      holders.getFirst().charge();
    }
  }
}
