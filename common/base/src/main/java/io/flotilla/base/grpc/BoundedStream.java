package io.flotilla.base.grpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.flotilla.base.rpc.RpcStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The logic common to both sides of a gRPC stream: closing by the owner or by the network, and a
 * bound on the bytes queued for a receiver that stops reading.
 *
 * <p>gRPC calls are not thread-safe for senders, so this lock serialises them. Listeners are called
 * without it.
 */
abstract class BoundedStream implements RpcStream {
  /** Frames that may be delivered before the listener has consumed the first. */
  static final int WINDOW = 4;

  /** Frames consumed before more are requested. Each request is a hop to the network thread. */
  private static final int TAKEN_BATCH = WINDOW / 2;

  private final RpcLimits limits;
  private final AtomicInteger taken = new AtomicInteger();
  private boolean open = true;
  private volatile boolean listening = true;
  private long queuedBytes;
  private Optional<RpcFailure> aborted = Optional.empty();

  BoundedStream(RpcLimits limits) {
    this.limits = limits;
  }

  /** Whether the call would send a frame at once. */
  abstract boolean callIsReady();

  /** Requests this many more frames from the network. Any thread. */
  abstract void request(int frames);

  /** Gives the call a frame. */
  abstract void write(ByteString frame);

  /** Ends the call after the frames already given to it. */
  abstract void finish();

  /** Ends the call and drops its queued frames. The network then reports the end. */
  abstract void abort();

  @Override
  public final synchronized boolean isReady() {
    return open && callIsReady();
  }

  @Override
  public final void send(ByteString frame) {
    synchronized (this) {
      if (!open) {
        return;
      }
      if (callIsReady()) {
        queuedBytes = 0;
      }
      queuedBytes += frame.size();
      if (queuedBytes <= limits.streamQueueBytesMax()) {
        write(frame);
        return;
      }
      open = false;
      aborted =
          Optional.of(new RpcFailure(Code.BUSY, "receiver left " + queuedBytes + " bytes unread"));
    }
    abort();
  }

  @Override
  public final synchronized void close() {
    listening = false;
    end();
  }

  /**
   * Delivers a frame. Without a listener it is consumed anyway, because a call ends only after its
   * last frame.
   */
  final void arrived(ByteString frame, Listener listener) {
    int bytes = frame.size();
    if (listening) {
      listener.onFrame(frame, () -> taken(bytes));
    } else {
      taken(bytes);
    }
  }

  /** Whether the owner still wants callbacks. */
  final boolean isListening() {
    return listening;
  }

  /** The peer or the network ended the stream. Returns the failure to report, if any. */
  final synchronized Optional<RpcFailure> ended(RpcFailure reason) {
    end();
    if (!listening) {
      return Optional.empty();
    }
    listening = false;
    return Optional.of(aborted.orElse(reason));
  }

  private void taken(int bytes) {
    memory().add(-bytes);
    if (taken.incrementAndGet() % TAKEN_BATCH == 0) {
      request(TAKEN_BATCH);
    }
  }

  private void end() {
    if (open) {
      open = false;
      finish();
    }
  }
}
