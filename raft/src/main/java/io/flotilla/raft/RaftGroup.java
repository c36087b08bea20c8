package io.flotilla.raft;

import com.google.protobuf.ByteString;
import java.util.Optional;

/**
 * One replica of one group, as the code above raft sees it. Every method and callback belongs to
 * the group's loop.
 *
 * @param <R> what the group's state machine answers
 */
public interface RaftGroup<R> {
  /** The group's id. */
  GroupId id();

  /**
   * Proposes a command. {@code callback} is called once: when the command is committed and applied
   * here, is refused, or its outcome has become unknown.
   */
  void propose(ByteString command, ProposeCallback<R> callback);

  /**
   * Asks for permission to read. {@code callback} is called once; on {@link ReadResult.Ready} a
   * read evaluated in that same loop step is linearizable (section 8).
   */
  void readIndex(ReadCallback callback);

  /**
   * Whether a read evaluated in this loop step is linearizable without {@link #readIndex}: a quorum
   * has recently confirmed this leader and elects no other yet (thesis 6.4.1). Call it after
   * evaluating the read and before responding. Never true without {@link RaftConfig#leases}.
   */
  boolean holdsLease();

  /**
   * Like {@link #readIndex}, with the same guarantee, but on any replica. A follower requests a
   * read index from the leader, once for all reads of a turn (thesis 6.4). That takes one round
   * trip if the two are a quorum, and otherwise two. {@link ReadResult.NotLeader} means that no
   * leader is known or none responded in time.
   */
  void readAnywhere(ReadCallback callback);

  /**
   * Like {@link #readIndex}, but without a round, because the reader collects the confirmation. The
   * read is linearizable if this replica and its <i>witnesses</i> are a quorum of the membership in
   * force now. A witness is a replica whose {@link #followedTerm}, at any time after the read
   * began, is the term that this one has now.
   *
   * @return false, without a call of {@code callback}, unless it leads and has committed an entry
   *     of its term
   */
  default boolean readProvisionally(ReadCallback callback) {
    return false;
  }

  /** The term of the leader that this replica follows; 0 if it follows none. It wakes nothing. */
  default long followedTerm() {
    return 0;
  }

  /**
   * Changes the membership to {@code target}: new voters catch up as learners, then the group
   * passes through joint consensus (section 6). One change at a time. {@code callback} is called
   * once; {@link GroupStatus#membership} shows each step.
   *
   * @param target the wanted voters and learners; not joint. A node that is new to the group, or
   *     has lost its data, needs a {@link ReplicaNumber} that was never used before
   */
  void changeMembers(Membership target, ChangeCallback callback);

  /**
   * Transfers leadership to {@code node} (thesis 3.10). This takes at most an election timeout.
   * Meanwhile proposals are refused with {@code node} as the hint; reads continue. {@code callback}
   * is called once.
   *
   * <p>If {@code node} is already the leader, it does not return leadership to the group's home
   * node in this term.
   */
  void transferLeader(int node, TransferCallback callback);

  /**
   * Writes a checkpoint that covers at least everything applied here so far. {@code then} is called
   * when it has succeeded or failed, unless the group is closed first.
   */
  void checkpoint(Runnable then);

  /**
   * Begins a checkpoint of exactly what is applied in this loop step, even if others are being
   * written. The state machine must accept that, and must end them in order. {@code then} is called
   * in the step in which this one has succeeded or failed, unless the group is closed first. It
   * must check the position of the newest checkpoint.
   */
  default void checkpointNow(Runnable then) {
    checkpoint(then);
  }

  /** Role, term, leader and log positions now. */
  GroupStatus status();

  /** What {@link #status} says of the role, for callers that ask for every operation. */
  default boolean isLeader() {
    return status().isLeader();
  }

  /** What {@link #status} says of the term, for callers that ask for every operation. */
  default long term() {
    return status().term();
  }

  /** The number of this replica in the group, see {@link ReplicaNumber}. */
  int replica();

  /**
   * For monitoring: the round of the proposal that was just accepted. Ask in the same loop step.
   */
  default Optional<? extends RoundTiming> proposalRound() {
    return Optional.empty();
  }

  /** The same for the read that {@link #readIndex} has just accepted. */
  default Optional<? extends RoundTiming> readRound() {
    return Optional.empty();
  }

  /** Receives the result of a proposal. */
  interface ProposeCallback<R> {
    /** Called once, on the group's loop. */
    void onResult(ProposeResult<R> result);
  }

  /** Receives the answer to a read request. */
  interface ReadCallback {
    /** Called once, on the group's loop. */
    void onResult(ReadResult result);
  }

  /** Receives the result of a membership change. */
  interface ChangeCallback {
    /** Called once, on the group's loop. */
    void onResult(ChangeResult result);
  }

  /** Receives the result of a leadership transfer. */
  interface TransferCallback {
    /** Called once, on the group's loop. */
    void onResult(TransferResult result);
  }
}
