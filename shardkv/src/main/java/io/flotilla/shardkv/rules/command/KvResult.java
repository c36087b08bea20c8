package io.flotilla.shardkv.rules.command;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardStatus;
import java.util.List;
import java.util.Optional;

/**
 * The result of applying a command. A client operation that is not {@link Answered}, {@link
 * Stepped} or {@link Prepared} had no effect on any row.
 */
public sealed interface KvResult {
  /**
   * The operation took effect, now or when it was first applied; this is its recorded answer.
   *
   * @param unmet why a transaction took {@code otherwise}. That is not recorded
   */
  record Answered(Answer answer, Optional<Unmet> unmet) implements KvResult {
    /** An answer that names no condition. */
    public Answered(Answer answer) {
      this(answer, Optional.empty());
    }
  }

  /**
   * The answer to a step of a range delete, and where the next step starts. That is not recorded.
   */
  record Stepped(Answer answer, ByteString next) implements KvResult {}

  /** The shard is not served here. */
  record WrongOwner(ShardState.Forward forward) implements KvResult {}

  /** The shard is in transit: the call waits and is proposed again, or dropped unproposed. */
  record Parked() implements KvResult {}

  /** A transaction has locked a key. Nothing was recorded, so the call may be proposed again. */
  record Locked() implements KvResult {}

  /** A key has a lifetime, and the command has no time. It may be proposed again with one. */
  record NeedsTime() implements KvResult {}

  /** The part of a transaction is locked under {@code ticket}. */
  record Prepared(Vote vote, long ticket, List<Report> reports) implements KvResult {}

  /** The results of prepares that have shared an entry, in their order. */
  record Several(List<KvResult> each) implements KvResult {}

  /**
   * A reply for each step; empty if its shard is not served here. Only an end's verdict has a
   * meaning.
   */
  record Settled(List<Optional<Verdict>> replies) implements KvResult {}

  /** Never executed, and this attempt never will be. */
  record Refused(Reason reason) implements KvResult {}

  /** The status of each shard in a control command, in the command's order. */
  record Standing(List<ShardStatus> shards) implements KvResult {
    public Standing {
      shards = List.copyOf(shards);
    }
  }

  /** The watermark was raised. {@code isDone} says whether all expired sessions are removed. */
  record Swept(boolean isDone) implements KvResult {}

  /** How many of a reap's shards, or keys, need no further command. */
  record Reaped(int finished) implements KvResult {}

  /** The progress of an import. The next piece starts at {@code cursor}. */
  record Received(ShardStatus status, ByteString cursor) implements KvResult {}

  /**
   * The result of a digest step.
   *
   * @param next where the next step starts
   * @param isDone whether this was the last step
   * @param shard all lower shards are complete
   * @param rows the rows read so far
   * @param index the log index at which the last rows were read
   */
  record Digested(ByteString next, boolean isDone, int shard, long rows, long index)
      implements KvResult {}

  /** Why an operation was not executed. */
  enum Reason {
    /** A bound on sessions is reached. */
    BUSY,
    /** A bound on locks or decisions is reached. */
    TRANSACTIONS_FULL,
    /** The values that a transaction reads are too large. */
    READ_LIMIT,
    /** The lock to which a portion belongs has timed out. */
    LOCK_GONE,
    /** The client has already given this call up. */
    STALE,
    /** The session has expired. */
    SESSION_EXPIRED,
    /** The id that a transaction's caller gave is stale or expired. */
    REQUEST_EXPIRED,
    /** The id that a caller gave was refused for good, or names another write. */
    REQUEST_USED,
    /** The command is malformed. */
    MALFORMED
  }
}
