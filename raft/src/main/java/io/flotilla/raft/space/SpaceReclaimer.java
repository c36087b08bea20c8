package io.flotilla.raft.space;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.StateMachine.Thrift;
import io.flotilla.raft.replica.GroupRunner;
import io.flotilla.raft.wal.Wal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Gives the space of dead data back to the file system. It works for the whole node, because a
 * quiescent replica gets no ticks, and because the replicas share one log. Owned by the loop.
 *
 * <p>A round visits the replicas one after the other, so that it needs spare space for only one of
 * them, and then trims the log. Rounds stop while nothing happens on the node.
 *
 * <p>A round can take minutes, and a pause of seconds starts it. So it looks at the load again
 * after each visit, and leaves the remaining work of a quiet node for the next pause.
 */
public final class SpaceReclaimer {
  private static final long REST_NANOS = 5_000_000_000L;

  /** A node or replica is quiet if it has applied less than this since the last look. */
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

  /** One replica's part of a round, and whether a trim of the log needs its checkpoint. */
  private record Visit(GroupRunner<?> runner, boolean holdsLog) {}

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
    private final Set<GroupRunner<?>> busy = new LinkedHashSet<>();
    private Thrift ofLog;
    private Optional<Visit> current = Optional.empty();
    private Optional<DiskException> failure = Optional.empty();

    Round(boolean isUrgent) {
      requests.clear();
      ofLog = isUrgent ? Thrift.URGENT : Thrift.QUIET;
      noticeLoad();
      List<GroupRunner<?>> byLog = new ArrayList<>(runners);
      byLog.sort(Comparator.<GroupRunner<?>>comparingLong(GroupRunner::logBytes).reversed());
      long logBytes = byLog.stream().mapToLong(GroupRunner::logBytes).sum();
      for (GroupRunner<?> runner : byLog) {
        visits.add(new Visit(runner, logBytes > (isUrgent ? 0 : QUIET_LOG_BYTES)));
        logBytes -= runner.logBytes();
      }
    }

    /** Whoever has been busy since the last look counts as busy for the rest of the round. */
    private void noticeLoad() {
      long sum = 0;
      for (GroupRunner<?> runner : runners) {
        long appliedBytes = runner.takeAppliedBytes();
        sum += appliedBytes;
        if (appliedBytes >= QUIET_BYTES) {
          busy.add(runner);
        }
      }
      if (sum >= QUIET_BYTES && ofLog != Thrift.URGENT) {
        ofLog = Thrift.BUSY;
        // A busy node gets another round, in which it may be quiet.
        hasWork = true;
      }
    }

    private Thrift thriftOf(GroupRunner<?> runner) {
      if (ofLog == Thrift.URGENT) {
        return Thrift.URGENT;
      }
      return busy.contains(runner) ? Thrift.BUSY : Thrift.QUIET;
    }

    private boolean isWorthwhile(Visit visit) {
      GroupRunner<?> runner = visit.runner();
      return !runner.isClosed()
          && ((visit.holdsLog() && ofLog != Thrift.BUSY) || runner.wastesSpace(thriftOf(runner)));
    }

    void next() {
      while (!visits.isEmpty() && !isWorthwhile(visits.element())) {
        visits.remove();
      }
      current = Optional.ofNullable(visits.poll());
      if (current.isPresent()) {
        Visit visit = current.get();
        visit
            .runner()
            .freeSpace(thriftOf(visit.runner()), result -> loop.execute(() -> left(visit, result)));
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
        noticeLoad();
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
