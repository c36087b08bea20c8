package io.flotilla.raft.core;

import io.flotilla.raft.core.ready.ReadGrant;
import io.flotilla.raft.core.ready.ReadyBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads of a leader and its followers that wait for a quorum to confirm the leadership (section 8;
 * thesis 6.4).
 *
 * <p>Reads that arrive during a round never join it, but go into the next. An acknowledgement
 * confirms its round and all earlier ones. A core never reuses a round number, and after a restart
 * the term differs.
 */
final class ReadQueue {
  /** A second round overlaps the replies of the first; more would only make batches smaller. */
  private static final int ROUNDS_MAX = 2;

  /** On a long link, a read that waited for an earlier round would take two round trips. */
  private static final int LONG_ROUNDS_MAX = 1_024;

  /**
   * Requests of followers that wait for one round; a follower sends one a turn for all its reads.
   */
  private static final int REQUESTS_MAX = 4_096;

  private final ArrayDeque<Round> rounds = new ArrayDeque<>(0);
  private final List<Request> requests = new ArrayList<>();
  private long[] waiting = new long[4];
  private int waitingCount;

  /** A follower's read request. */
  private record Request(int from, long readId) {}

  /** Sends a follower the index of its read. */
  interface Replies {
    void send(int follower, long readId, long index);
  }

  /** A read of the leader's own. */
  void add(long readId) {
    if (waitingCount == waiting.length) {
      waiting = Arrays.copyOf(waiting, 2 * waitingCount);
    }
    waiting[waitingCount++] = readId;
  }

  /** A read of a follower; beyond the bound it is forgotten, as if its request had been lost. */
  void addFrom(int follower, long readId) {
    if (requests.size() < REQUESTS_MAX) {
      requests.add(new Request(follower, readId));
    }
  }

  boolean isEmpty() {
    return waitingCount == 0 && requests.isEmpty() && rounds.isEmpty();
  }

  /** Whether reads are waiting and another round may start. */
  boolean mayOpen(boolean areRoundsLong) {
    return (waitingCount > 0 || !requests.isEmpty())
        && rounds.size() < (areRoundsLong ? LONG_ROUNDS_MAX : ROUNDS_MAX);
  }

  /** Starts a round for the waiting reads; they will be served at {@code commitIndex}. */
  void open(long round, long commitIndex) {
    rounds.add(
        new Round(round, commitIndex, Arrays.copyOf(waiting, waitingCount), List.copyOf(requests)));
    waitingCount = 0;
    requests.clear();
  }

  /** The newest round under way, 0 if none. */
  long openRound() {
    return rounds.isEmpty() ? 0 : rounds.getLast().number;
  }

  /** A quorum has acknowledged {@code round}. */
  void confirmed(long round, ReadyBuilder out, Replies replies) {
    while (!rounds.isEmpty() && rounds.getFirst().number <= round) {
      Round confirmed = rounds.removeFirst();
      for (long readId : confirmed.readIds) {
        out.granted(new ReadGrant(readId, confirmed.index));
      }
      for (Request request : confirmed.requests) {
        replies.send(request.from(), request.readId(), confirmed.index);
      }
    }
  }

  private static final class Round {
    private final long number;
    private final long index;
    private final long[] readIds;
    private final List<Request> requests;

    private Round(long number, long index, long[] readIds, List<Request> requests) {
      this.number = number;
      this.index = index;
      this.readIds = readIds;
      this.requests = requests;
    }
  }
}
