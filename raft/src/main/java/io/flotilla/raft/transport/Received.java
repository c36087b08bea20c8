package io.flotilla.raft.transport;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.core.message.Message;

/** Takes the messages of a frame, in order, on the node's loop. */
public interface Received {
  /**
   * A frame came from {@code from}; its messages follow, if it has any.
   *
   * @param isOfNewLife whether that node has started anew, or closed a replica, since the last one
   */
  default void onFrame(int from, boolean isOfNewLife) {}

  /** The connection to {@code node} has broken, or none can be made. */
  default void onUnreachable(int node) {}

  /** Delivers {@code message} from replica {@code from} of {@code group} to replica {@code to}. */
  void onMessage(GroupId group, int from, int to, Message message);
}
