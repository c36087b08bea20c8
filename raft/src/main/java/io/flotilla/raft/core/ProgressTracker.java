package io.flotilla.raft.core;

import io.flotilla.raft.Membership;
import io.flotilla.raft.core.quorum.JointQuorum;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The peers a leader replicates to: all current members and, for a while, removed ones, so that
 * they learn of their removal and do not campaign.
 */
final class ProgressTracker {
  private final Replica replica;
  private final TreeMap<Integer, Progress> peers = new TreeMap<>();

  ProgressTracker(Replica replica) {
    this.replica = replica;
  }

  Optional<Progress> find(int node) {
    return Optional.ofNullable(peers.get(node));
  }

  Collection<Progress> all() {
    return peers.values();
  }

  /**
   * Adapts to a new membership.
   *
   * @param next the index at which new peers are first probed
   */
  void follow(long next) {
    Membership membership = replica.membership();
    List<Integer> members = membership.all();
    long now = replica.nowNanos();
    long leaveBy = now + replica.config().electionMaxNanos();
    for (Progress peer : peers.values()) {
      if (!members.contains(peer.peer())) {
        peer.removal().begin(replica.log().memberships().inForceSince(), leaveBy);
      }
    }
    for (int node : members) {
      Progress known = peers.get(node);
      // A returning peer may have lost its disk, so its old progress is discarded.
      if (node != replica.self() && (known == null || known.removal().hasBegun())) {
        peers.put(node, new Progress(node, next, now, replica.config()));
      }
    }
  }

  /** Drops removed peers that know of their removal or whose deadline has passed. */
  void dismiss() {
    peers.values().removeIf(peer -> peer.removal().isOver(replica.nowNanos()));
  }

  /** The highest value a quorum has reached; {@code own} is this replica's. */
  long reached(PeerValue value, long own) {
    return JointQuorum.reached(
        replica.membership(),
        node -> {
          Progress peer = peers.get(node);
          return peer == null ? own : value.of(peer);
        });
  }

  /** Whether this replica and {@code peer} are a quorum, of both sides in a joint change. */
  boolean isQuorumWith(Progress peer) {
    return reached(other -> other.peer() == peer.peer() ? 1 : 0, 1) == 1;
  }

  /** One number of a peer's progress. */
  interface PeerValue {
    long of(Progress peer);
  }
}
