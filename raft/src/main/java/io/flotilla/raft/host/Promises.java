package io.flotilla.raft.host;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.Entry;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.Outbound;
import io.flotilla.raft.transport.PeerLinks;
import io.flotilla.raft.wal.Wal;
import io.flotilla.raft.wal.WalRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Votes, acknowledgements and counts that rest on what a turn wrote: they leave when that turn's
 * batch is fsynced, never before. Owned by the loop.
 *
 * <p>Turns become durable in the order they were written, so a promise of a turn that wrote nothing
 * waits for the turn before it.
 */
final class Promises {
  /** What one replica promises at the end of one turn. */
  record Promise(GroupRunner<?> runner, Optional<LogPosition> last, List<Outbound> messages) {}

  /** One write, of so many bytes of entries, and what leaves when it is durable. */
  private record Write(long bytes, LinkedHashSet<Promise> promises) {}

  private final Wal wal;
  private final EventLoop loop;
  private final PeerLinks links;
  private final Turns turns;
  private final WriteDelay delay;

  /**
   * By write. A leader asks again and again for what is not durable, and a full disk may stand
   * still for days: so the same promise is kept once.
   */
  private final ArrayDeque<Write> inFlight = new ArrayDeque<>();

  /** What is durable and leaves with the next turn. */
  private final List<Promise> due = new ArrayList<>();

  private long waitingBytes;

  Promises(Wal wal, EventLoop loop, PeerLinks links, Turns turns, WriteDelay delay) {
    this.wal = wal;
    this.loop = loop;
    this.links = links;
    this.turns = turns;
    this.delay = delay;
  }

  /** Bytes of entries that wait for the disk, of all replicas. */
  long waitingBytes() {
    return waitingBytes;
  }

  /**
   * Begins a turn: what has become durable leaves with its frames. Were they filled before, a
   * replica could hear of a later term in between and still speak as a candidate of the old one.
   */
  void sendDue() {
    due.forEach(this::send);
    due.clear();
  }

  /** Writes {@code records} as one batch; keeps {@code promises} until it is durable. */
  void keepAfter(List<WalRecord> records, List<Promise> promises) {
    if (records.isEmpty()) {
      // SAFETY promises-wait-for-fsync: what is promised may rely on writes still under way
      if (inFlight.isEmpty()) {
        promises.forEach(this::send);
      } else {
        inFlight.getLast().promises().addAll(promises);
      }
      return;
    }
    Write write = new Write(bytesOf(records), new LinkedHashSet<>(promises));
    inFlight.add(write);
    waitingBytes += write.bytes();
    delay.begun(loop.nanoTime());
    wal.append(records, loop, this::onDurable);
  }

  private void onDurable() {
    delay.ended(loop.nanoTime());
    Write write = inFlight.remove();
    waitingBytes -= write.bytes();
    for (Promise promise : write.promises()) {
      promise.last().ifPresent(promise.runner()::persisted);
      if (!promise.messages().isEmpty()) {
        due.add(promise);
        turns.wake(promise.runner());
      }
    }
  }

  private static long bytesOf(List<WalRecord> records) {
    long bytes = 0;
    for (WalRecord record : records) {
      if (record instanceof WalRecord.Entries entries) {
        for (Entry entry : entries.entries()) {
          bytes += entry.sizeBytes();
        }
      }
    }
    return bytes;
  }

  /**
   * The frames filled here leave with the present turn. A message made in an earlier term is
   * dropped: what it promised was true, but a receiver could take it for the word of the present
   * term.
   */
  private void send(Promise promise) {
    GroupRunner<?> runner = promise.runner();
    for (Outbound out : promise.messages()) {
      // SAFETY promises-of-this-term: an old promise is not the word of the present term
      if (out.message().term() == runner.term()) {
        links.send(runner.id(), runner.replica(), out.to(), out.message());
        runner.sentAfterPersist(out.message());
      }
    }
  }
}
