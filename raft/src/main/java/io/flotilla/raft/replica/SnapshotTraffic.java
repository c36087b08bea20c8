package io.flotilla.raft.replica;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Crc;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotParts;
import io.flotilla.raft.SnapshotSink;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.raft.StateMachine;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.core.ready.ReceivedChunk;
import io.flotilla.raft.snapshot.CopyLimit;
import io.flotilla.raft.snapshot.IncomingSnapshot;
import io.flotilla.raft.snapshot.OutgoingSnapshot;
import io.flotilla.raft.snapshot.SnapshotLoops;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The snapshots one replica sends and receives. Owned by the group's loop.
 *
 * <p>Installing follows one order: all bytes staged, no checkpoint running, applying held, commit
 * on disk, state replaced, core told, log reset, leader told. Before the commit a crash leaves the
 * old state; after it the log is brought in line at recovery.
 */
final class SnapshotTraffic {
  /** The operations that snapshot transfers need from their replica. */
  interface Replica {
    void send(int to, Message message);

    long term();

    SnapshotSource openSnapshot();

    SnapshotSink beginRestore(SnapshotHeader header, long length);

    /** See {@link StateMachine#snapshotParts}. */
    default Optional<SnapshotParts> parts() {
      return Optional.empty();
    }

    /**
     * Holds applying and, once no checkpoint is running, calls {@code commit}; or {@code overtaken}
     * if everything in the snapshot is applied already, because the state must never go back.
     */
    void beforeInstall(SnapshotHeader header, Runnable commit, Runnable overtaken);

    void installed(SnapshotHeader header);

    void notInstalled(String reason);

    /**
     * The log now covers the whole snapshot. Report that to {@code leader} only when those entries
     * are durable, because it never resends acknowledged entries.
     */
    void overtaken(int leader, SnapshotHeader header);

    /** Index of the last entry applied. */
    long appliedIndex();

    void snapshotFailed(int peer);

    /** See {@link OutgoingSnapshot.Port#limit}. */
    default Optional<CopyLimit> limitFor(int peer) {
      return Optional.empty();
    }
  }

  /**
   * Chunks are ignored this long after a failed transfer; 5 s with the default heartbeat. On a full
   * disk a retry would fail too, and would take the log's remaining space.
   */
  private static final int BACKOFF_TICKS = 100;

  private final Replica replica;
  private final SnapshotLoops loops;
  private final TreeMap<Integer, OutgoingSnapshot> outgoing = new TreeMap<>();
  private final SnapshotLoan loan = new SnapshotLoan();
  private Optional<Arrival> incoming = Optional.empty();
  private boolean isInstalling;
  private int backoffTicks;

  /** The last index and the size of the latest snapshot that did not fit on the disk. */
  private long unfitIndex;

  private long unfitBytes;

  SnapshotTraffic(Replica replica, SnapshotLoops loops) {
    this.replica = replica;
    this.loops = loops;
  }

  /**
   * Starts sending the newest checkpoint to {@code peer}, replacing a transfer under way.
   *
   * @return the last entry it covers
   */
  LogPosition sendTo(int peer) {
    return send(peer, chunk -> chunk);
  }

  /**
   * Sends the newest checkpoint although this replica does not lead, unless a transfer under way
   * already covers {@code index}.
   */
  void lendTo(int peer, long index) {
    if (!outgoing.containsKey(peer) || outgoing.get(peer).position().index() < index) {
      send(peer, Message.LentChunk::new);
    }
  }

  private LogPosition send(int peer, Function<Message.SnapshotChunk, Message> envelope) {
    stop(peer);
    SnapshotSource source = replica.openSnapshot();
    outgoing.put(peer, new OutgoingSnapshot(source, loops, outgoingPort(peer, envelope)));
    return source.header().position();
  }

  boolean isSendingTo(int peer) {
    return outgoing.containsKey(peer);
  }

  void onReply(int from, Message.SnapshotReply reply) {
    OutgoingSnapshot transfer = outgoing.get(from);
    if (transfer != null) {
      transfer.onReply(reply);
      if (transfer.isOver()) {
        outgoing.remove(from);
      }
    }
  }

  void heartbeatAnswered(int from) {
    OutgoingSnapshot transfer = outgoing.get(from);
    if (transfer != null) {
      transfer.heartbeatAnswered();
    }
  }

  /** The size of a snapshot that the replica needs, but has no space for; 0 if there is none. */
  long unfitBytes() {
    return unfitIndex > replica.appliedIndex() ? unfitBytes : 0;
  }

  /** Whether no transfer or backoff needs ticks. */
  boolean isIdle() {
    return outgoing.isEmpty() && incoming.isEmpty() && backoffTicks == 0;
  }

  void tick() {
    outgoing.values().forEach(OutgoingSnapshot::tick);
    outgoing.values().removeIf(OutgoingSnapshot::isOver);
    backoffTicks = Math.max(0, backoffTicks - 1);
    loan.applied(replica.appliedIndex());
    if (!isInstalling && incoming.filter(Arrival::isOvertaken).isPresent()) {
      // The leader sends no more chunks, so the staged bytes would stay forever.
      drop();
    }
    if (incoming.isEmpty()
        && kept().filter(old -> old.index() <= replica.appliedIndex()).isPresent()) {
      replica.parts().ifPresent(parts -> loops.files().execute(parts::discard));
    }
  }

  private Optional<SnapshotParts.Kept> kept() {
    return replica.parts().flatMap(SnapshotParts::kept);
  }

  /** Aborts all outgoing transfers after leadership is lost. */
  void stopSending() {
    outgoing.values().forEach(OutgoingSnapshot::close);
    outgoing.clear();
  }

  void close() {
    stopSending();
    drop();
  }

  /** Takes a chunk from the leader, or keeps the leader waiting while another replica sends. */
  void onChunk(ReceivedChunk received) {
    if (!isAcceptable(received.chunk())) {
      return;
    }
    int lender = isOfIncoming(received) ? 0 : loan.lenderFor(received, kept());
    if (lender == 0) {
      take(received);
      return;
    }
    SnapshotHeader header = received.chunk().header();
    replica.send(lender, new Message.SnapshotWanted(replica.term(), header.position().index()));
    reply(received.from(), header, 0, false);
  }

  /** Takes a chunk from a replica that was asked in place of the leader. */
  void onLentChunk(ReceivedChunk received) {
    if (isAcceptable(received.chunk()) && loan.accepts(received)) {
      take(received);
    }
  }

  private boolean isAcceptable(Message.SnapshotChunk chunk) {
    return backoffTicks == 0 && Crc.of(chunk.bytes()) == chunk.crc32c();
  }

  private boolean isOfIncoming(ReceivedChunk received) {
    return incoming.filter(arrival -> arrival.isOf(received)).isPresent();
  }

  private void take(ReceivedChunk received) {
    Message.SnapshotChunk chunk = received.chunk();
    if (!isOfIncoming(received)) {
      if (isInstalling) {
        return; // The sender times out and retries after this installation.
      }
      drop();
      incoming = Optional.of(new Arrival(received));
    }
    incoming.orElseThrow().transfer.onChunk(chunk.offset(), chunk.bytes());
  }

  private void drop() {
    incoming.ifPresent(arrival -> arrival.transfer.abort());
    incoming = Optional.empty();
  }

  private void stop(int peer) {
    OutgoingSnapshot old = outgoing.remove(peer);
    if (old != null) {
      old.close();
    }
  }

  private OutgoingSnapshot.Port outgoingPort(
      int peer, Function<Message.SnapshotChunk, Message> envelope) {
    return new OutgoingSnapshot.Port() {
      @Override
      public void send(SnapshotSource source, long offset, ByteString bytes) {
        replica.send(
            peer,
            envelope.apply(
                new Message.SnapshotChunk(
                    replica.term(),
                    source.header(),
                    source.length(),
                    offset,
                    bytes,
                    Crc.of(bytes))));
      }

      @Override
      public void failed() {
        replica.snapshotFailed(peer);
      }

      @Override
      public Optional<CopyLimit> limit() {
        return replica.limitFor(peer);
      }
    };
  }

  private void reply(int to, SnapshotHeader header, long nextOffset, boolean installed) {
    replica.send(
        to, new Message.SnapshotReply(replica.term(), header.position(), nextOffset, installed));
  }

  /**
   * One snapshot from one sender. Another sender's snapshot of the same position is a separate
   * transfer: replies go elsewhere, and the bytes may differ.
   */
  private final class Arrival implements IncomingSnapshot.Port {
    private final int sender;
    private final SnapshotHeader header;
    private final IncomingSnapshot transfer;

    Arrival(ReceivedChunk first) {
      this.sender = first.from();
      this.header = first.chunk().header();
      long length = first.chunk().length();
      SnapshotSink sink =
          replica
              .parts()
              .map(parts -> parts.resume(first.from(), first.chunk().header(), length))
              .orElseGet(() -> replica.beginRestore(first.chunk().header(), length));
      this.transfer = new IncomingSnapshot(header, length, sink, loops, this);
    }

    boolean isOf(ReceivedChunk received) {
      return sender == received.from()
          && transfer.isOf(received.chunk().header(), received.chunk().length());
    }

    boolean isOvertaken() {
      return header.position().index() <= replica.appliedIndex();
    }

    @Override
    public void staged(long nextOffset) {
      reply(sender, header, nextOffset, false);
    }

    @Override
    public void complete() {
      isInstalling = true;
      replica.beforeInstall(header, this::commit, this::overtaken);
    }

    private void commit() {
      if (isCurrent()) {
        transfer.commit();
      }
    }

    private void overtaken() {
      if (isCurrent()) {
        over();
        transfer.discard();
        replica.overtaken(sender, header);
      }
    }

    @Override
    public void committed() {
      over();
      replica.installed(header);
      reply(sender, header, 0, true);
    }

    /** Ignores the late failure of an aborted transfer. */
    @Override
    public void failed(String reason) {
      if (isCurrent()) {
        over();
        loan.failed();
        backoffTicks = BACKOFF_TICKS;
        replica.notInstalled(reason);
      }
    }

    @Override
    public void lackedSpace(long bytes) {
      unfitIndex = header.position().index();
      unfitBytes = bytes;
    }

    private boolean isCurrent() {
      return incoming.filter(current -> current == this).isPresent();
    }

    private void over() {
      isInstalling = false;
      incoming = Optional.empty();
    }
  }
}
