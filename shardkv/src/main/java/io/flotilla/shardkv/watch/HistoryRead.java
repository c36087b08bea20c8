package io.flotilla.shardkv.watch;

import io.flotilla.base.shard.LockKeys;
import io.flotilla.base.shard.PageKey;
import io.flotilla.shardkv.history.StoredRun;
import io.flotilla.v1.KeyEvent;
import io.flotilla.v1.PollResponse;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.stream.LongStream;

/**
 * Reads a poll's changes, oldest first across its shards, and advances its positions. It never
 * stops inside the changes that one log entry has made in one shard, up to 2 MiB of them.
 */
final class HistoryRead {
  /** A response ends with the log entry that exceeds this. */
  private static final int RESPONSE_BYTES = 128 << 10;

  /** About a millisecond of work. */
  static final int STEPS_MAX = 16_384;

  private final History history;
  private final Poll poll;
  private final WatchStats stats;
  private final byte[] key;
  private final boolean omitsLockKeys;
  private final PollResponse.Builder response;
  private int bytes;

  /** The next change of the poll's shard number {@code index}. */
  private record Next(int index, long address) {}

  HistoryRead(History history, Poll poll, WatchStats stats, PollResponse.Builder response) {
    this.history = history;
    this.poll = poll;
    this.stats = stats;
    this.key = poll.request.getKey().toByteArray();
    this.omitsLockKeys = poll.omitsLockKeys();
    this.response = response;
  }

  /** Reads the versions that a key's topic lists, without comparing any key. */
  void readListed(Topic topic, Segment head) {
    while (bytes < RESPONSE_BYTES && poll.positions[0] < head.to()) {
      long version = topic.versionAfter(poll.positions[0]);
      if (version <= head.from()) {
        poll.raise(0, version - 1);
        return;
      } else if (version <= head.to()) {
        noteEra(0, head.addressOf(version), version);
        add(head.addressOf(version), version);
      }
      poll.raise(0, Math.min(version, head.to()));
    }
    finishEntry(0);
  }

  /** Compares each change after the positions with the poll's key or prefix. */
  void readAll() {
    PriorityQueue<Next> queue = new PriorityQueue<>(Comparator.comparingLong(Next::address));
    for (int index = 0; index < poll.positions.length; index++) {
      next(index).ifPresent(queue::add);
    }
    long evaluationsMax = stats.evaluations + STEPS_MAX;
    while (stats.evaluations < evaluationsMax && bytes < RESPONSE_BYTES && !queue.isEmpty()) {
      Next next = queue.remove();
      take(next);
      finishEntry(next.index()).ifPresent(queue::add);
    }
  }

  /** Compares each change of a run from the disk, if that run continues its shard's position. */
  void readRun(StoredRun run) {
    int index = poll.request.getShardsList().indexOf(run.shard());
    if (run.from() <= poll.positions[index]) {
      HistoryPage page = new HistoryPage(run.array());
      int previousAt = 0;
      for (long version = run.from(); version < run.to(); version++) {
        previousAt = page.endOf(previousAt);
      }
      int offset = 0;
      for (long version = run.from() + 1; version <= run.to(); version++) {
        if (version > poll.positions[index]) {
          // SAFETY stored-changes-name-their-era: the shard may have left, or forgotten that era
          poll.eras.check(index, page.eraBefore(offset));
          poll.eras.reach(index, version, page.era(offset));
          if (matches(page, offset)) {
            add(page, offset, previousAt, version);
          }
        }
        previousAt += page.previousBytes(offset, previousAt);
        offset = page.endOf(offset);
      }
      poll.raise(index, run.to());
    }
  }

  /** Reads the rest of the log entry at a shard's position, and returns the change after it. */
  private Optional<Next> finishEntry(int index) {
    Optional<Next> next = next(index);
    while (next.isPresent()
        && history.page(next.get().address()).isJoined((int) next.get().address())) {
      take(next.get());
      next = next(index);
    }
    return next;
  }

  private void take(Next next) {
    long version = ++poll.positions[next.index()];
    // SAFETY each-change-has-its-era: a token or a cut may lie in the middle of a response
    noteEra(next.index(), next.address(), version);
    if (matches(next.address())) {
      add(next.address(), version);
    }
  }

  /**
   * Passes a gap in the history if the key's first change after it replaced a version from before.
   */
  void passGap() {
    for (Segment segment : history.of(poll.shard(0))) {
      if (segment.from() > poll.positions[0]) {
        LongStream.rangeClosed(segment.from() + 1, segment.to())
            .filter(version -> matches(segment.addressOf(version)))
            .findFirst()
            .ifPresent(version -> passTo(segment.addressOf(version), version));
      }
    }
  }

  private void passTo(long address, long version) {
    // SAFETY gap-needs-the-previous-version: otherwise the key has changed in the gap
    if (poll.hasSeen(history.page(address).previous((int) address), version)) {
      poll.raise(0, version - 1);
    }
  }

  private void noteEra(int index, long address, long version) {
    poll.eras.reach(index, version, history.page(address).era((int) address));
  }

  private Optional<Next> next(int index) {
    long position = poll.positions[index];
    return history
        .continuing(poll.shard(index), position)
        .map(segment -> new Next(index, segment.addressOf(position + 1)));
  }

  private boolean matches(long address) {
    return matches(history.page(address), (int) address);
  }

  private boolean matches(HistoryPage page, int offset) {
    stats.evaluations++;
    return page.matches(offset, key, poll.request.getIsPrefix());
  }

  private void add(long address, long version) {
    HistoryPage page = history.page(address);
    add(page, (int) address, page.endOf((int) address), version);
  }

  private void add(HistoryPage page, int offset, int previousAt, long version) {
    KeyEvent.Builder event = page.event(offset, version);
    if (poll.request.getWithPrevious()) {
      page.addPrevious(offset, previousAt, event);
    }
    add(event.build());
  }

  private void add(KeyEvent event) {
    // An omitted change has been copied too, so it counts towards the work of a response.
    bytes += event.getSerializedSize();
    boolean isOmitted =
        PageKey.is(event.getKey())
            ? !poll.hasPages()
            : omitsLockKeys && LockKeys.is(event.getKey());
    if (!isOmitted) {
      stats.changesSent++;
      response.addChanges(event);
    }
  }
}
