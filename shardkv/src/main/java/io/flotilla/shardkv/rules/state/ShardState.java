package io.flotilla.shardkv.rules.state;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.Epochs;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.base.shard.PageKey;
import io.flotilla.shardkv.store.row.Namespace;

/**
 * A group's state for one shard, apart from its rows. Immutable; part of every checkpoint.
 *
 * @param phase the shard's phase in this group
 * @param fence highest epoch seen; control commands below it have no effect
 * @param epoch the epoch of the ownership; during an import, of the future ownership
 * @param rowEpoch the epoch under which the rows arrived, which names their namespace; 0 without
 *     rows. It is unchanged when an aborted move raises {@code epoch}
 * @param transit the current or last move
 * @param tally the shard's counters
 * @param forward the group that the shard moved to
 */
public record ShardState(
    Phase phase,
    long fence,
    long epoch,
    long rowEpoch,
    Transit transit,
    Tally tally,
    Forward forward) {
  /** The state of a shard that this group has never seen. */
  public static final ShardState UNKNOWN =
      new ShardState(Phase.ABSENT, 0, 0, 0, Transit.NONE, Tally.EMPTY, Forward.NONE);

  /**
   * A move, as seen by one of its two groups.
   *
   * @param move its id; 0 for none
   * @param epoch the epoch it leads to
   * @param peer gid of the other group; 0 if the shard is new
   * @param peerIncarnation the destination's incarnation, at the source; 0 at the destination
   * @param reason why the move must be aborted; empty if nothing is wrong
   * @param changes the extent of the source's change log
   * @param carried the destination's progress
   */
  public record Transit(
      long move,
      long epoch,
      int peer,
      long peerIncarnation,
      String reason,
      Changes changes,
      Carried carried) {
    static final Transit NONE = begun(0, 0, 0, 0, 0);

    /**
     * A move that has just begun here, when the shard's modification counter is {@code counter}.
     */
    public static Transit begun(
        long move, long epoch, int peer, long peerIncarnation, long counter) {
      return new Transit(
          move, epoch, peer, peerIncarnation, "", new Changes(counter, 0), Carried.NOTHING);
    }

    /** A write keeps the transit, and reading its fields would cost it a cache miss. */
    @SuppressWarnings("ReferenceEquality")
    private boolean standsLike(Transit other) {
      return this == other || (move == other.move && reason.equals(other.reason));
    }

    boolean is(Stamp stamp) {
      return move == stamp.move() && epoch == stamp.epoch();
    }

    /** Whether {@code stamp} aborts this move: same id, later epoch. */
    public boolean isAbortedBy(Stamp stamp) {
      return move == stamp.move() && epoch < stamp.epoch();
    }

    /** The destination's cursor. */
    public ByteString cursor() {
      return carried.cursor();
    }

    /** Whether the move must be aborted. */
    public boolean isStuck() {
      return !reason.isEmpty();
    }

    public Transit with(Changes remembered) {
      return new Transit(move, epoch, peer, peerIncarnation, reason, remembered, carried);
    }

    public Transit with(Carried more) {
      return new Transit(move, epoch, peer, peerIncarnation, reason, changes, more);
    }

    public Transit carried(ByteString to, long bytes, boolean isRound) {
      return with(new Carried(to, carried.bytes() + bytes, carried.rounds() + (isRound ? 1 : 0)));
    }

    Transit over() {
      return begun(move, epoch, peer, peerIncarnation, 0);
    }

    public Transit stuck(String why) {
      return new Transit(move, epoch, peer, peerIncarnation, why, changes, carried);
    }
  }

  /**
   * The extent of an exporting shard's change log.
   *
   * @param trimmed changes up to this counter are removed, because the destination has them
   * @param bytes the size of the remaining changes
   */
  public record Changes(long trimmed, long bytes) {}

  /**
   * The progress of an import.
   *
   * @param cursor where the next piece starts
   * @param bytes of keys and values in all pieces
   * @param rounds pieces with changes to rows that were already copied
   */
  public record Carried(ByteString cursor, long bytes, int rounds) {
    public static final Carried NOTHING = new Carried(ByteString.EMPTY, 0, 0);
  }

  /**
   * The counters of a shard.
   *
   * @param counter the modification counter, incremented for each change of a key
   * @param expireBefore sessions of lower blocks have expired
   * @param rows live data rows
   * @param bytes bytes of their keys and values
   * @param sessions session rows
   * @param time the replicated time
   * @param eras the history to which the counter belongs
   * @param lockKeys how many of the rows are {@link LockKeys} or pages, which scans leave out;
   *     negative if they are not counted
   */
  public record Tally(
      long counter,
      long expireBefore,
      long rows,
      long bytes,
      long sessions,
      ShardTime time,
      Eras eras,
      long lockKeys) {
    public static final long UNCOUNTED = -1;

    public static final Tally EMPTY = new Tally(0, 0, 0, 0, 0);

    /** An upper bound on the changes in one epoch: three years at 10,000 per second. */
    public static final long CHANGES_OF_EPOCH = Epochs.CHANGES;

    /** The counters of a shard that has never used expiry. */
    public Tally(long counter, long expireBefore, long rows, long bytes, long sessions) {
      this(counter, expireBefore, rows, bytes, sessions, ShardTime.UNUSED, Eras.NONE, UNCOUNTED);
    }

    /**
     * The tally of a shard without a source. An abandoned group may have owned it, and versions
     * serve as fencing tokens, so they start above all versions of earlier epochs.
     */
    public static Tally ofNew(long epoch) {
      return new Tally((epoch - 1) * CHANGES_OF_EPOCH, 0, 0, 0, 0);
    }

    public Tally changed(int era, ByteString key, long rowsMore, long bytesMore) {
      return new Tally(
          counter + 1,
          expireBefore,
          rows + rowsMore,
          bytes + bytesMore,
          sessions,
          time,
          eras.enter(era, counter),
          lockKeysAfter(era, key, rowsMore));
    }

    /** Counts imported rows without advancing the modification counter. */
    public Tally counting(int era, ByteString key, long rowsMore, long bytesMore) {
      return new Tally(
          counter,
          expireBefore,
          rows + rowsMore,
          bytes + bytesMore,
          sessions,
          time,
          eras,
          lockKeysAfter(era, key, rowsMore));
    }

    /**
     * The count begins in an empty shard. It waits for the first era, because older releases cannot
     * read it in a checkpoint.
     */
    private long lockKeysAfter(int era, ByteString key, long rowsMore) {
      long before = rows == 0 && era != 0 ? 0 : lockKeys;
      return rowsMore != 0 && before != UNCOUNTED && (LockKeys.is(key) || PageKey.is(key))
          ? before + rowsMore
          : before;
    }

    public Tally withLockKeys(long count) {
      return new Tally(counter, expireBefore, rows, bytes, sessions, time, eras, count);
    }

    public Tally raisedTo(int era, long floor) {
      return new Tally(
          floor, expireBefore, rows, bytes, sessions, time, eras.enter(era, counter), lockKeys);
    }

    public Tally withSessions(long count) {
      return new Tally(counter, expireBefore, rows, bytes, count, time, eras, lockKeys);
    }

    public Tally expiredBefore(long block) {
      return new Tally(
          counter, Math.max(expireBefore, block), rows, bytes, sessions, time, eras, lockKeys);
    }

    /** The part that moves with the shard. The destination derives the next deadline. */
    public FinalCounts moved() {
      return new FinalCounts(
          rows, bytes, sessions, counter, expireBefore, time.now(), time.lastLease(), eras);
    }

    public Tally with(ShardTime newTime) {
      return new Tally(counter, expireBefore, rows, bytes, sessions, newTime, eras, lockKeys);
    }

    public Tally with(Eras newEras) {
      return new Tally(counter, expireBefore, rows, bytes, sessions, time, newEras, lockKeys);
    }
  }

  /**
   * Where to look for a shard that is not here.
   *
   * @param gid the group; 0 if not known
   * @param epoch under which it owns the shard
   */
  public record Forward(int gid, long epoch) {
    static final Forward NONE = new Forward(0, 0);
  }

  /** Where its rows are. */
  public Namespace namespace(int shard) {
    return new Namespace(shard, rowEpoch);
  }

  /** Whether it is in the move that {@code stamp} names. */
  public boolean isIn(Stamp stamp) {
    return transit.is(stamp);
  }

  public ShardState with(Tally newTally) {
    return new ShardState(phase, fence, epoch, rowEpoch, transit, newTally, forward);
  }

  public ShardState with(Transit newTransit) {
    return new ShardState(phase, fence, epoch, rowEpoch, newTransit, tally, forward);
  }

  public ShardState in(Phase newPhase) {
    return new ShardState(newPhase, fence, epoch, rowEpoch, transit, tally, forward);
  }

  public ShardState fencedAt(long newFence) {
    return new ShardState(phase, newFence, epoch, rowEpoch, transit, tally, forward);
  }

  /** Served here under {@code newEpoch}, with the rows that are here. */
  public ShardState servedAt(long newEpoch) {
    return new ShardState(
        Phase.SERVING, newEpoch, newEpoch, rowEpoch, transit.over(), tally, Forward.NONE);
  }

  /** The state after the shard and its rows are dropped. */
  public ShardState gone(long newFence, Forward whereTo) {
    return new ShardState(Phase.ABSENT, newFence, 0, 0, transit.over(), Tally.EMPTY, whereTo);
  }

  /** Whether both are equal apart from counts and cursor, so that listeners need no notice. */
  public boolean standsLike(ShardState other) {
    return phase == other.phase
        && fence == other.fence
        && epoch == other.epoch
        && rowEpoch == other.rowEpoch
        && transit.standsLike(other.transit);
  }

  /** A shard's totals, and the counters that move with it. */
  public record FinalCounts(
      long rows,
      long bytes,
      long sessions,
      long counter,
      long expireBefore,
      long time,
      long lastLease,
      Eras eras) {}
}
