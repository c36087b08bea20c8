package io.flotilla.raft;

import com.google.protobuf.ByteString;

/**
 * Small messages between nodes that share a group, which travel in the frames of Raft. A note that
 * can wait for the next frame costs no system call and wakes nobody. Like a frame, it may be lost.
 * On the node's loop.
 */
public interface Notes {
  /** Receives notes. */
  interface Listener {
    /** A note has come from a known node of this cluster. */
    void onNote(int from, ByteString note);
  }

  /** Sets the only listener. */
  void listen(Listener listener);

  /**
   * Adds a note to the next frame for {@code node}.
   *
   * @param waitNanos how long it may wait for that frame
   */
  void send(int node, ByteString note, long waitNanos);

  /** Ends the wait of all notes. */
  void hurry();
}
