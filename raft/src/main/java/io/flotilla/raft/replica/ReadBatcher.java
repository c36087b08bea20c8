package io.flotilla.raft.replica;

import io.flotilla.raft.LogPosition;
import io.flotilla.raft.RaftGroup.ReadCallback;
import io.flotilla.raft.ReadResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes reads linearizable without a log entry, and lets many of them share one quorum round
 * (thesis 6.4).
 *
 * <p>A leader cannot simply read its own state, because it may have been replaced without knowing
 * it. It must first hear from a quorum that it still leads. A round for each read would cost more
 * than the read itself, so all reads of one turn share a round. The round returns a commit index,
 * and its reads wait until that index is applied.
 *
 * <p><b>Invariant:</b> a read is confirmed only by a round that began after the read arrived.
 *
 * <p>Joining a round that is under way would be faster, but wrong. Suppose that the followers have
 * answered a round, and their responses are delayed. They elect a new leader, which acknowledges a
 * write. The writer then sends a read to the old leader. If that read joined the round, the delayed
 * responses would confirm it, and it would miss the write.
 *
 * <p>A follower's reads work in the same way, but its round is a request to the leader. Its round
 * numbers begin at a random value, so that a response from before a restart confirms nothing.
 *
 * <p>Owned by the loop.
 */
final class ReadBatcher {
  private record Round(long readId, List<ReadCallback> reads) {}

  private record Granted(long index, ReadCallback read) {}

  /** Reads answered between two checks of the clock; a scan may take a millisecond. */
  private static final int READS_PER_STEP = 16;

  /** The lowest id of reads that may be forwarded to another node. */
  static final long FORWARDED_FIRST = 1L << 60;

  private final int maxWaiting;
  private final ArrayDeque<Round> rounds = new ArrayDeque<>(0);
  private final ArrayDeque<Granted> granted = new ArrayDeque<>(0);
  private List<ReadCallback> asked = new ArrayList<>();
  private long lastReadId;
  private int waiting;
  private int ticksWithoutGrant;

  /**
   * @param lastId the rounds are numbered from the next one on
   */
  ReadBatcher(int maxWaiting, long lastId) {
    this.maxWaiting = maxWaiting;
    this.lastReadId = lastId;
  }

  /** Takes a read into the next round; false if too many wait already. */
  boolean ask(ReadCallback read) {
    if (waiting >= maxWaiting) {
      return false;
    }
    waiting++;
    // SAFETY reads-wait-for-a-new-round: a round under way may be older than a finished write
    asked.add(read);
    return true;
  }

  /** Takes a read that needs no round, and waits only for {@code index}; false as above. */
  boolean await(long index, ReadCallback read) {
    if (waiting >= maxWaiting) {
      return false;
    }
    waiting++;
    granted.add(new Granted(index, read));
    return true;
  }

  /** Whether no round is under way. */
  boolean isIdle() {
    return rounds.isEmpty();
  }

  boolean hasAsked() {
    return !asked.isEmpty();
  }

  /** Starts a round for the queued reads and returns its unique id. */
  long startRound() {
    lastReadId++;
    rounds.add(new Round(lastReadId, asked));
    asked = new ArrayList<>();
    return lastReadId;
  }

  /**
   * Counts a tick. A forwarded request or its response may be lost, so pending reads are refused
   * after {@code ticksMax} ticks without a grant.
   */
  void tick(int ticksMax, int leader) {
    ticksWithoutGrant = rounds.isEmpty() ? 0 : ticksWithoutGrant + 1;
    if (ticksWithoutGrant > ticksMax) {
      ticksWithoutGrant = 0;
      lose(leader);
    }
  }

  /**
   * A quorum confirmed round {@code readId} and all earlier ones. An id that was never issued here
   * is from before a restart and is ignored.
   */
  void grant(long readId, long index) {
    // SAFETY grants-of-this-life: a response from before a restart carries a stale index
    if (readId > lastReadId) {
      return;
    }
    ticksWithoutGrant = 0;
    while (!rounds.isEmpty() && rounds.peek().readId() <= readId) {
      rounds.remove().reads().forEach(read -> granted.add(new Granted(index, read)));
    }
  }

  /**
   * Answers reads whose index is applied, within the turn's budget. The rest can wait for the next
   * turn: they only see newer state.
   */
  void release(LogPosition applied, TurnBudget budget) {
    ReadResult ready = new ReadResult.Ready(applied);
    do {
      for (int i = 0; i < READS_PER_STEP && mayRelease(applied); i++) {
        waiting--;
        granted.remove().read().onResult(ready);
      }
    } while (mayRelease(applied) && !budget.isSpent());
  }

  /** Reads that a quorum has confirmed. */
  int backlog() {
    return granted.size();
  }

  /** Whether a read is ready to be answered. */
  boolean mayRelease(LogPosition applied) {
    // SAFETY reads-wait-for-apply: the state must hold all that was committed before the read
    return !granted.isEmpty() && granted.peek().index() <= applied.index();
  }

  /** This replica does not lead: none of the waiting reads can be answered here. */
  void lose(int leader) {
    ReadResult result = new ReadResult.NotLeader(leader);
    while (!granted.isEmpty()) {
      answer(List.of(granted.remove().read()), result);
    }
    while (!rounds.isEmpty()) {
      answer(rounds.remove().reads(), result);
    }
    List<ReadCallback> last = asked;
    asked = new ArrayList<>();
    answer(last, result);
  }

  private void answer(List<ReadCallback> reads, ReadResult result) {
    waiting -= reads.size();
    for (ReadCallback read : reads) {
      read.onResult(result);
    }
  }
}
