package io.flotilla.shardkv.service;

import com.google.protobuf.ByteString;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ProposeResult;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.RoundTiming;
import io.flotilla.shardkv.rules.KvResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A replica whose proposals can wait while a cut is taken. Reads never wait. The pause only makes a
 * cut likely to succeed, so it may end at any time. Owned by the loop.
 */
public final class PausableGroup implements RaftGroup<KvResult> {
  /** Above either bound the pause ends, because a cut must not make a write fail. */
  private static final int WAITING_MAX = 16_384;

  private static final long WAITING_BYTES_MAX = 16 << 20;

  /** What must wait. Each constant includes those before it. */
  public enum Pause {
    NOTHING,
    /** The freezing of shards that move. */
    FREEZES,
    /** The decides of transactions that have locks. */
    DECIDES,
    ALL
  }

  private final RaftGroup<KvResult> raft;
  private List<Runnable> proposals = new ArrayList<>();
  private List<Runnable> decides = new ArrayList<>();
  private Runnable onWait = () -> {};
  private long waitingBytes;
  private Pause pause = Pause.NOTHING;

  PausableGroup(RaftGroup<KvResult> raft) {
    this.raft = raft;
  }

  /** Whether {@code what} must wait now. */
  public boolean pauses(Pause what) {
    return pause.compareTo(what) >= 0;
  }

  /**
   * Begins or widens a pause. The caller must {@link #resume} within a bounded time.
   *
   * @param onWait runs whenever a write begins to wait
   */
  public void pause(Pause what, Runnable onWait) {
    this.onWait = onWait;
    if (!pauses(what)) {
      pause = what;
    }
  }

  /** Ends the pause. The proposals keep their order, and the decides are admitted after them. */
  public void resume() {
    List<Runnable> waiting = proposals;
    waiting.addAll(decides);
    proposals = new ArrayList<>();
    decides = new ArrayList<>();
    waitingBytes = 0;
    pause = Pause.NOTHING;
    waiting.forEach(Runnable::run);
  }

  /** Keeps a decide of {@code bytes} until the pause ends, and then runs {@code admit}. */
  void postpone(int bytes, Runnable admit) {
    decides.add(admit);
    charge(bytes);
  }

  @Override
  public void propose(ByteString command, ProposeCallback<KvResult> callback) {
    if (pause != Pause.ALL) {
      raft.propose(command, callback);
      return;
    }
    long term = raft.status().term();
    proposals.add(() -> proposeIn(term, command, callback));
    charge(command.size());
  }

  /** A command may rest on what its leader knew, so it must not enter the log of a later term. */
  private void proposeIn(long term, ByteString command, ProposeCallback<KvResult> callback) {
    GroupStatus status = raft.status();
    if (status.term() == term) {
      raft.propose(command, callback);
    } else {
      callback.onResult(new ProposeResult.NotLeader<>(status.leader()));
    }
  }

  private void charge(int bytes) {
    onWait.run();
    waitingBytes += bytes;
    if (proposals.size() + decides.size() > WAITING_MAX || waitingBytes > WAITING_BYTES_MAX) {
      resume();
    }
  }

  @Override
  public Optional<? extends RoundTiming> proposalRound() {
    return pause == Pause.ALL ? Optional.empty() : raft.proposalRound();
  }

  @Override
  public Optional<? extends RoundTiming> readRound() {
    return raft.readRound();
  }

  @Override
  public GroupId id() {
    return raft.id();
  }

  @Override
  public void readIndex(ReadCallback callback) {
    raft.readIndex(callback);
  }

  @Override
  public boolean holdsLease() {
    return raft.holdsLease();
  }

  @Override
  public void readAnywhere(ReadCallback callback) {
    raft.readAnywhere(callback);
  }

  @Override
  public void changeMembers(Membership target, ChangeCallback callback) {
    raft.changeMembers(target, callback);
  }

  @Override
  public void transferLeader(int node, TransferCallback callback) {
    raft.transferLeader(node, callback);
  }

  @Override
  public void checkpoint(Runnable then) {
    raft.checkpoint(then);
  }

  @Override
  public void checkpointNow(Runnable then) {
    raft.checkpointNow(then);
  }

  @Override
  public GroupStatus status() {
    return raft.status();
  }

  @Override
  public boolean isLeader() {
    return raft.isLeader();
  }

  @Override
  public int replica() {
    return raft.replica();
  }
}
