package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;

/**
 * One side of a stream of frames: in order, each at most once, none lost before the stream closes.
 *
 * <p>{@link #send} and {@link #close} may be called from any one thread at a time.
 */
public interface RpcStream {
  /** Whether a frame sent now would leave without queueing. Self-clocked senders wait for it. */
  boolean isReady();

  /** Sends a frame. A closed stream drops it silently; the listener is notified of the close. */
  void send(ByteString frame);

  /**
   * Ends the stream in both directions. The peer gets {@code onClosed} after the frames already
   * sent. This side gets no more callbacks, except one that is already running.
   */
  void close();

  /** Like {@link #close}, but a server's caller gets {@code failure} as the status of its call. */
  default void fail(RpcFailure failure) {
    close();
  }

  /** On a server, the caller's name and rights. */
  default Access access() {
    return Access.FULL;
  }

  /** On a server, the memory of the caller's connection. */
  default CallerMemory memory() {
    return CallerMemory.UNLIMITED;
  }

  /** The callbacks of a stream. They run on a transport thread, one at a time. */
  interface Listener {
    /**
     * A frame arrived. It counts against the stream's window until {@code taken} is run, once and
     * on any thread. So a slow listener applies backpressure to the sender.
     */
    void onFrame(ByteString frame, Runnable taken);

    /** {@link RpcStream#isReady} turned from false to true. */
    void onReady();

    /**
     * The caller has sent its last frame and may still be listening. Called only on a server.
     *
     * @return true if the listener will close the stream after its last response; false ends it now
     */
    default boolean onHalfClosed() {
      return false;
    }

    /** The stream is over; nothing follows. Frames sent and not answered may have been received. */
    void onClosed(RpcFailure reason);
  }
}
