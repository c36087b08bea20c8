package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;

/**
 * One-way frames between nodes: ordered per pair, delivered at most once, possibly lost.
 *
 * <p>This seam knows only addresses; the layer above checks the sender in each frame's header.
 * Queues are bounded: a slow peer loses frames and never blocks the sender.
 */
public interface Wire {
  /** Sets the one receiver of frames; before that frames are dropped. */
  void listen(Listener listener);

  /**
   * Sends {@code frame} to the peer port at {@code address}; opens the connection if needed.
   *
   * @return false if the queue is full or the peer is known to be down; the frame is dropped
   */
  boolean send(String address, ByteString frame);

  /**
   * Drops the connection to {@code address} with its queued frames; the next frame opens a new one.
   * A connection that is still being opened is kept: on a starved machine that takes long. A wire
   * without connections does nothing.
   */
  default void reconnect(String address) {}

  /** Receives frames. Called on a transport thread: hop to the owning loop at once. */
  interface Listener {
    /**
     * A frame from some peer. Until {@code taken} is run, once and on any thread, it fills that
     * peer's window: a receiver that falls behind makes its peers queue, and then lose, frames.
     */
    void onFrame(ByteString frame, Runnable taken);

    /** The connection to {@code address} broke or could not be opened. */
    void onDown(String address);
  }
}
