package io.flotilla.raft.space;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.StateMachine.Thrift;
import io.flotilla.raft.replica.GroupRunner;
import io.flotilla.raft.wal.Wal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gives the space of dead data back to the file system. It works for the whole node, because a
 * quiescent replica gets no ticks, and because the replicas share one log. Owned by the loop.
 *
 * <p>A round visits the replicas one after the other, so that it needs spare space for only one of
 * them, and then trims the log. Rounds stop while nothing happens on the node.
 */
public final class SpaceReclaimer {
  private static final long REST_NANOS = 5_000_000_000L;

  /** A node or replica is quiet if it has applied less than this since the last round. */
  private static final long QUIET_BYTES = 256 << 10;

  /** A quiet node writes checkpoints until at most this much of its log is needed. */
  private static final long QUIET_LOG_BYTES = 8 << 20;

  /** After a peer's return, the log is not trimmed for this long, so that the peer can catch up. */
  private static final long CATCH_UP_NANOS = 30_000_000_000L;

  /** A peer that is away for longer than this is not merely restarting. */
  private static final long ABSENCE_NANOS_MAX = 600_000_000_000L;

  private final EventLoop loop;
  private final Wal wal;
  private final Collection<GroupRunner<?>> runners;
  private final List<Consumer<Optional<DiskException>>> requests = new ArrayList<>();
  private Optional<Round> round = Optional.empty();
  private long restedSinceNanos;
  private boolean hasWork = true;
  private boolean wasSpaceShort;
  private long absenceBeginNanos;
  private long absenceEndNanos;

  /** One replica's part of a round. */
  private record Visit(GroupRunner<?> runner, Thrift thrift) {}

  /**
   * @param runners a live view of the open replicas
   */
  public SpaceReclaimer(EventLoop loop, Wal wal, Collection<GroupRunner<?>> runners) {
    this.loop = loop;
    this.wal = wal;
    this.runners = runners;
    this.restedSinceNanos = loop.nanoTime();
    this.absenceEndNanos = loop.nanoTime() - CATCH_UP_NANOS;
  }

  /** Something has happened that may have left dead data. */
  public void wake() {
    hasWork = true;
  }

  /**
   * A peer is not receiving entries. A trim would delete those that checkpoints cover, and the peer
   * would need snapshots after its restart. So only an urgent round trims the log for a while.
   */
  public void peerAbsent() {
    long now = loop.nanoTime();
    if (now - absenceEndNanos >= CATCH_UP_NANOS) {
      absenceBeginNanos = now;
    }
    absenceEndNanos = now;
  }

  private boolean awaitsPeer() {
    long now = loop.nanoTime();
    return now - absenceEndNanos < CATCH_UP_NANOS && now - absenceBeginNanos < ABSENCE_NANOS_MAX;
  }

  /** Asks for a round that frees all it can; {@code then} receives its first failure, if any. */
  public void request(Consumer<Optional<DiskException>> then) {
    requests.add(then);
    loop.execute(() -> tick(wasSpaceShort));
  }

  /** Starts a round if one is due. */
  public void tick(boolean isSpaceShort) {
    hasWork |= isSpaceShort && !wasSpaceShort;
    if (isSpaceShort != wasSpaceShort) {
      wal.keepCovered(!isSpaceShort);
    }
    wasSpaceShort = isSpaceShort;
    if (round.isPresent()) {
      round.get().skipClosed();
    } else if (!requests.isEmpty()
        || (hasWork && loop.nanoTime() - restedSinceNanos >= REST_NANOS)) {
      hasWork = false;
      round = Optional.of(new Round(isSpaceShort || !requests.isEmpty()));
      round.get().next();
    }
  }

  private final class Round {
    private final List<Consumer<Optional<DiskException>>> waiting = List.copyOf(requests);
    private final ArrayDeque<Visit> visits = new ArrayDeque<>();
    private final Thrift ofLog;
    private Optional<Visit> current = Optional.empty();
    private Optional<DiskException> failure = Optional.empty();

    Round(boolean isUrgent) {
      requests.clear();
      List<GroupRunner<?>> byLog = new ArrayList<>(runners);
      byLog.sort(Comparator.<GroupRunner<?>>comparingLong(GroupRunner::logBytes).reversed());
      long[] applied = byLog.stream().mapToLong(GroupRunner::takeAppliedBytes).toArray();
      ofLog = thrift(isUrgent, Arrays.stream(applied).sum());
      // A busy node gets another round, in which it may be quiet.
      hasWork |= ofLog == Thrift.BUSY;
      long logBytes = byLog.stream().mapToLong(GroupRunner::logBytes).sum();
      for (int i = 0; i < byLog.size(); i++) {
        GroupRunner<?> runner = byLog.get(i);
        boolean freesLog = ofLog != Thrift.BUSY && logBytes > (isUrgent ? 0 : QUIET_LOG_BYTES);
        logBytes -= runner.logBytes();
        Thrift thrift = thrift(isUrgent, applied[i]);
        if (freesLog || runner.wastesSpace(thrift)) {
          visits.add(new Visit(runner, thrift));
        }
      }
    }

    private static Thrift thrift(boolean isUrgent, long appliedBytes) {
      if (isUrgent) {
        return Thrift.URGENT;
      }
      return appliedBytes < QUIET_BYTES ? Thrift.QUIET : Thrift.BUSY;
    }

    void next() {
      current = Optional.ofNullable(visits.poll());
      if (current.isPresent()) {
        Visit visit = current.get();
        visit.runner().freeSpace(visit.thrift(), result -> loop.execute(() -> left(visit, result)));
      } else if (ofLog == Thrift.BUSY) {
        end();
      } else if (ofLog == Thrift.QUIET && awaitsPeer()) {
        hasWork = true;
        end();
      } else {
        wal.trim(ofLog == Thrift.URGENT, loop, this::trimmed);
      }
    }

    /** A replica that was closed during its visit does not answer. */
    void skipClosed() {
      current
          .filter(visit -> visit.runner().isClosed())
          .ifPresent(visit -> left(visit, Optional.empty()));
    }

    private void left(Visit visit, Optional<DiskException> result) {
      if (current.equals(Optional.of(visit))) {
        failure = failure.or(() -> result);
        next();
      }
    }

    private void trimmed(Optional<DiskException> result) {
      failure = failure.or(() -> result);
      end();
    }

    private void end() {
      round = Optional.empty();
      restedSinceNanos = loop.nanoTime();
      hasWork |= failure.isPresent();
      waiting.forEach(then -> then.accept(failure));
    }
  }
}
