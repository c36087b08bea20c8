package io.flotilla.shardkv.service.replica;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.ExpectedChanges;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.Lock;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.service.call.PendingOperation;
import io.flotilla.shardkv.service.queue.FairQueue;
import io.flotilla.shardkv.service.queue.WaitQueue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How much the writers of one shard may change while it is copied. Owned by the loop.
 *
 * <p>Writers can keep a move from ending in two ways. They can overflow the change log, which
 * aborts the move. Or they can fill every piece with changes, so that it has no room for new rows.
 *
 * <p><b>Invariant:</b> while the copy advances, a write is proposed only if the log has room for
 * it, for the writes before it, and for those of the shard's locks. And while the copy lags, writes
 * change at most half as many keys as the pieces carry.
 *
 * <p>A delay that grows with the log does neither. Six transactions of 5,000 keys each can find an
 * empty log, and overflow it together.
 *
 * <p>If the copy stops advancing, all writes pass. A dead destination thus costs its move, and not
 * the shard's availability.
 */
public final class CopyShare {
  /** How long writes wait for a copy that does not advance. It outlasts an election. */
  private static final long PATIENCE_NANOS = 2_000_000_000L;

  /** A slow destination gets so many of its round trips on top. */
  private static final int PATIENCE_TRIPS = 3;

  /** Up to this {@link #lag}, the copy is left to catch up by itself, as after a burst. */
  private static final int FREE_LAG = 16;

  private static final int LAG_MAX = 2 * FREE_LAG;

  /** So many changes must be copied for each that a write makes, while the copy lags. */
  private static final int CREDIT_PER_KEY = 2;

  private static final long UNCOUNTED = -1;

  private record Waiter(WaitQueue.Wait entry, ExpectedChanges changes) {}

  private final EventLoop loop;
  private final KvMachine machine;
  private final int shard;
  private final Runnable onRoom;
  private final Map<PendingOperation, Long> proposed = new LinkedHashMap<>();
  private final FairQueue<Waiter> turns = new FairQueue<>();
  private final long createdNanos;
  private long proposedBytes;
  private long lockedBytes = UNCOUNTED;
  private long patientUntilNanos;

  /** Rises by 1 with each piece that the writes have outrun, and falls by 2 with each other. */
  private int lag;

  /** A write may overdraw it, so that no transaction is too wide to get its turn. */
  private long credit;

  CopyShare(EventLoop loop, KvMachine machine, int shard, Runnable onRoom) {
    this.loop = loop;
    this.machine = machine;
    this.shard = shard;
    this.onRoom = onRoom;
    this.createdNanos = loop.nanoTime();
    this.patientUntilNanos = createdNanos;
  }

  /** The copy is advancing, or rests by its own choice. Its last piece took {@code tripNanos}. */
  public void advanced(long tripNanos) {
    patientUntilNanos = loop.nanoTime() + PATIENCE_NANOS + PATIENCE_TRIPS * tripNanos;
    onRoom.run();
  }

  /**
   * A piece was sent, which covers so many {@code changes} and new rows.
   *
   * @param isOutrun whether changes have kept it from bringing the end of the copy nearer
   */
  public void sent(long changes, boolean isOutrun) {
    lag = Math.clamp(lag + (isOutrun ? 1 : -2), 0, LAG_MAX);
    credit = lag > FREE_LAG ? Math.min(credit, 0) + changes : 0;
    onRoom.run();
  }

  /** The change log has become shorter. */
  public void trimmed() {
    onRoom.run();
  }

  /** Whether writes wait for the copy. */
  public boolean isAwaited() {
    return turns.first().isPresent();
  }

  /** The export waits until its log could hold the writes of all locks, but not for stuck ones. */
  boolean mayBegin() {
    return proposedBytes + lockedBytes() <= capacity()
        || loop.nanoTime() - createdNanos >= PATIENCE_NANOS;
  }

  ExpectedChanges expected(KvCommand command) {
    boolean isRepeat =
        command instanceof KvCommand.Prepare prepare
            && machine.transactions().index().get(prepare.lock()).isPresent();
    return isRepeat ? ExpectedChanges.NONE : ExpectedChanges.of(command, shard, state());
  }

  /** Whether writes must ask for room at all. */
  boolean isBinding() {
    return patientUntilNanos - loop.nanoTime() > 0
        && state().phase().serves()
        && !state().transit().isStuck();
  }

  boolean isOver() {
    return !isBinding() && state().phase() != Phase.EXPORTING;
  }

  void end() {
    patientUntilNanos = loop.nanoTime();
  }

  /** Half of the log is left for what the estimates miss, unless a write has the log to itself. */
  boolean hasRoom(ExpectedChanges changes) {
    long room = aheadBytes() == 0 ? capacity() : capacity() / 2;
    return bytesAfter(changes) <= room && (lag <= FREE_LAG || credit > 0);
  }

  boolean fits(ExpectedChanges changes) {
    return bytesAfter(changes) <= capacity();
  }

  private long bytesAfter(ExpectedChanges changes) {
    return aheadBytes() + lockedBytes() + changes.bytes();
  }

  private long aheadBytes() {
    return state().transit().changes().bytes() + proposedBytes;
  }

  /** A write that no log could hold gets no turn, and waits for the end of the move. */
  void enqueue(WaitQueue.Wait entry, ExpectedChanges changes) {
    if (changes.bytes() <= capacity()) {
      Waiter waiter = new Waiter(entry, changes);
      turns.add(entry.call().sender(), waiter, changes.bytes());
      entry.onLeave(() -> turns.remove(entry.call().sender(), waiter, changes.bytes()));
    }
  }

  /** Wakes writes in their turns, while the next one has room. */
  void release() {
    for (Optional<Waiter> next = turns.first();
        next.isPresent() && hasRoom(next.get().changes());
        next = turns.first()) {
      turns.charge(next.get().entry().call().sender(), next.get().changes().bytes());
      next.get().entry().wake();
    }
  }

  void began(PendingOperation operation, ExpectedChanges changes) {
    if (changes.keys() > 0) {
      proposed.put(operation, changes.bytes());
      proposedBytes += changes.bytes();
      credit -= CREDIT_PER_KEY * changes.keys();
    }
  }

  void ended(PendingOperation operation) {
    proposedBytes -= proposed.getOrDefault(operation, 0L);
    proposed.remove(operation);
  }

  void locksChanged() {
    lockedBytes = UNCOUNTED;
    onRoom.run();
  }

  private long lockedBytes() {
    if (lockedBytes == UNCOUNTED) {
      lockedBytes = 0;
      for (Lock lock : machine.transactions().index().inShard(shard)) {
        lockedBytes += ExpectedChanges.of(lock.prepare(), shard, state()).bytes();
      }
    }
    return lockedBytes;
  }

  private long capacity() {
    return machine.sizes().changeBytes();
  }

  private ShardState state() {
    return machine.shard(shard);
  }
}
