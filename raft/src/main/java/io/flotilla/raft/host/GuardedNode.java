package io.flotilla.raft.host;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.rollback.RollbackGuard;
import io.flotilla.raft.transport.PeerLinks;
import io.flotilla.raft.transport.Stamp;
import io.flotilla.raft.wal.Wal;
import java.util.Optional;

/**
 * A running node as its {@link RollbackGuard} sees it. Owned by the loop.
 *
 * @param start see {@link Stamp#start}
 * @param nonce see {@link Stamp#nonce}
 */
record GuardedNode(
    long start, long nonce, Wal wal, RaftHost host, PeerLinks links, NodeListener listener)
    implements RollbackGuard.Host {
  @Override
  public Stamp now() {
    return new Stamp(start, nonce, wal.durableBatch());
  }

  @Override
  public Optional<GroupStatus> status(GroupId group, int replica) {
    return host.replica(group) == replica ? host.status(group) : Optional.empty();
  }

  @Override
  public void pulse(int node) {
    links.pulse(node);
  }

  @Override
  public void halt() {
    host.stop();
  }

  @Override
  public void refuse(String line) {
    listener.failed(line);
  }

  @Override
  public void alarm(String line) {
    listener.damaged(line);
  }
}
