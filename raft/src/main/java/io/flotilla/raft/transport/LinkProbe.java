package io.flotilla.raft.transport;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.core.message.Message;
import java.util.Optional;

/**
 * A test of the link between two nodes; it belongs to no group.
 *
 * <p>It travels as an item from a replica on node 0. No such node exists, so it is never taken for
 * a Raft message.
 */
public enum LinkProbe {
  /** Asks for a {@link #PONG}. */
  PING,
  /** Proves that frames pass in both directions. */
  PONG;

  private static final int SENDER = ReplicaNumber.NODE_MAX + 1;

  /** The probe that {@code item} is; empty for a message of a replica. */
  public static Optional<LinkProbe> of(Frame.Item item) {
    if (item.from() != SENDER) {
      return Optional.empty();
    }
    return Optional.of(item.message() instanceof Message.Heartbeat ? PING : PONG);
  }

  void addTo(FrameWriter frame) {
    Message message =
        this == PING ? new Message.Heartbeat(0, 0, 0) : new Message.HeartbeatReply(0, 0);
    frame.add(new GroupId(0, 0), SENDER, 0, message);
  }
}
