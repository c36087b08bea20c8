package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.v1.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** A watch of the fake. It completes futures without holding the rows' lock. Thread-safe. */
final class FakeWatch implements Watch {
  private final FakeRows rows;
  private final WatchSpec spec;
  private final Queue<CompletableFuture<List<KeyChange>>> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger rounds = new AtomicInteger();
  private volatile Optional<FlotillaException> failure = Optional.empty();
  private volatile WatchToken passed;
  private long[] returned;

  /** The caller holds the lock of {@code rows}. */
  FakeWatch(FakeRows rows, WatchSpec spec) {
    Refusals.requireNo(spec.problem());
    this.rows = rows;
    this.spec = spec;
    this.returned = spec.token().map(rows::positions).orElseGet(rows::positions);
    if (spec.version().isPresent()) {
      int shard = KeySlot.shard(spec.key(), FakeRows.SHARDS);
      if (spec.version().getAsLong() > returned[shard]) {
        throw new FlotillaException(
            FlotillaException.Code.FUTURE_VERSION, "the store has not reached that version");
      }
      returned[shard] = spec.version().getAsLong();
    }
    this.passed = rows.token(returned);
  }

  @Override
  public CompletableFuture<List<KeyChange>> next() {
    CompletableFuture<List<KeyChange>> next = new CompletableFuture<>();
    waiting.add(next);
    serve();
    return next;
  }

  @Override
  public WatchToken token() {
    return passed;
  }

  @Override
  public void close() {
    failure =
        Optional.of(
            new FlotillaException(FlotillaException.Code.UNAVAILABLE, "the watch is closed"));
    serve();
  }

  boolean hasEnded() {
    return failure.isPresent();
  }

  /** One thread serves at a time. Other threads and continuations only ask it for another round. */
  void serve() {
    if (rounds.getAndIncrement() == 0) {
      do {
        for (var next = waiting.peek(); next != null && answer(next); next = waiting.peek()) {
          waiting.remove();
        }
      } while (rounds.decrementAndGet() > 0);
    }
  }

  /** Returns false if the call must wait for a change. */
  private boolean answer(CompletableFuture<List<KeyChange>> next) {
    if (failure.isEmpty() && !next.isDone()) {
      try {
        long[] positions = returned.clone();
        List<KeyChange> changes = read(positions);
        passed = rows.token(changes.isEmpty() ? positions : returned);
        if (changes.isEmpty() || next.complete(changes)) {
          returned = positions;
        }
      } catch (FlotillaException tooOld) {
        failure = Optional.of(tooOld);
      }
    }
    failure.ifPresent(next::completeExceptionally);
    return next.isDone();
  }

  /** Returns the watched changes after {@code positions}, and advances those. */
  private List<KeyChange> read(long[] positions) {
    List<KeyChange> changes = new ArrayList<>();
    int first = spec.isPrefix() ? 0 : KeySlot.shard(spec.key(), FakeRows.SHARDS);
    int end = spec.isPrefix() ? FakeRows.SHARDS : first + 1;
    synchronized (rows) {
      for (int shard = first; shard < end; shard++) {
        for (KeyEvent event : rows.changesAfter(shard, positions[shard])) {
          positions[shard] = event.getVersion();
          if (spec.isPrefix()
              ? event.getKey().startsWith(spec.key())
              : event.getKey().equals(spec.key())) {
            changes.add(change(event, rows.token(positions)));
          }
        }
      }
    }
    return List.copyOf(changes);
  }

  private static KeyChange change(KeyEvent event, WatchToken token) {
    Optional<ByteString> value =
        event.getDeleted() ? Optional.empty() : Optional.of(event.getValue());
    return new KeyChange(event.getKey(), value, event.getVersion(), event.getExpired(), token);
  }
}
