package io.flotilla.client.feed;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Internal;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.handoff.GuardedLoop;
import io.flotilla.client.watch.Previous;
import io.flotilla.client.watch.Watcher;
import io.flotilla.client.watch.Watchers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Holds a few events of a {@link FeedRun} for the application. Any thread may call or fail the
 * feed, even after the loop has stopped. Not for applications.
 */
public final class BufferedFeed implements Feed, FeedSink {
  private static final long BUFFER_BYTES = 4 << 20;
  private static final long CHANGE_BYTES = 128;

  /** Cuts and delays count as this much, so that an absent consumer soon causes no more cuts. */
  private static final long NOTICE_BYTES = BUFFER_BYTES / 4;

  private final EventLoop loop;
  private final FeedRun run;
  private final CompletableFuture<Feed> opened;
  private final AtomicReference<CompletableFuture<FeedEvent>> asked =
      new AtomicReference<>(CompletableFuture.failedFuture(new CancellationException()));
  private volatile Optional<FlotillaException> failure = Optional.empty();
  private volatile boolean isDurable;

  // Owned by the loop.
  private final Deque<FeedEvent> events = new ArrayDeque<>();
  private long bytes;

  private BufferedFeed(
      Watchers watchers, Supplier<CompletableFuture<Cut>> cuts, FeedSpec spec, long deadlineNanos) {
    this.loop = watchers.loop();
    this.opened = GuardedLoop.newRead(loop, deadlineNanos);
    this.run = new FeedRun(watchers, cuts, spec, deadlineNanos, this);
  }

  /** Starts a feed; see {@link FeedRun#FeedRun}. */
  public static CompletableFuture<Feed> open(
      Watchers watchers, Supplier<CompletableFuture<Cut>> cuts, FeedSpec spec, long deadlineNanos) {
    BufferedFeed feed = new BufferedFeed(watchers, cuts, spec, deadlineNanos);
    feed.run.start();
    return feed.opened;
  }

  /** The same, and the feed also has the changes of the keys of locks. */
  @Internal
  public static CompletableFuture<Feed> openWithLockKeys(
      Watchers watchers, Supplier<CompletableFuture<Cut>> cuts, FeedSpec spec, long deadlineNanos) {
    BufferedFeed feed = new BufferedFeed(watchers, cuts, spec, deadlineNanos);
    feed.run.setUpWatcher(Watcher::includeLockKeys);
    feed.run.start();
    return feed.opened;
  }

  @Override
  public CompletableFuture<FeedEvent> next() {
    CompletableFuture<FeedEvent> next = loop.newFuture();
    CompletableFuture<FeedEvent> last = asked();
    if (!last.isDone() || !asked.compareAndSet(last, next)) {
      // The forgotten future would take an event that nobody reads.
      next.completeExceptionally(
          new FlotillaException(
              FlotillaException.Code.INVALID_ARGUMENT,
              "the last call of next() is still open; wait for its future, or cancel it"));
    } else {
      failure.ifPresentOrElse(next::completeExceptionally, () -> loop.execute(this::serve));
    }
    return next;
  }

  @Override
  public boolean isDurable() {
    return isDurable;
  }

  @Override
  public void close() {
    failed(FlotillaException.closed("the feed is closed"));
    loop.execute(run::close);
  }

  @Override
  public void started(boolean isOnDisk) {
    isDurable = isOnDisk;
    if (!opened.complete(this)) {
      close();
    }
  }

  @Override
  public boolean hasRoom() {
    return bytes < BUFFER_BYTES;
  }

  @Override
  public void accept(FeedEvent event) {
    events.add(event);
    bytes += bytesOf(event);
    loop.execute(this::serve);
  }

  @Override
  public void failed(FlotillaException cause) {
    failure = failure.or(() -> Optional.of(cause));
    opened.completeExceptionally(cause);
    asked().completeExceptionally(cause);
  }

  /** Completes the future last, because the application's stages may block in there. */
  private void serve() {
    CompletableFuture<FeedEvent> next = asked();
    if (next.isDone() || events.isEmpty()) {
      return;
    }
    FeedEvent event = events.removeFirst();
    if (!hasRoom()) {
      loop.execute(run::resume);
    }
    bytes -= bytesOf(event);
    if (!next.complete(event)) {
      events.addFirst(event);
      bytes += bytesOf(event);
    }
  }

  private CompletableFuture<FeedEvent> asked() {
    return Objects.requireNonNull(asked.get());
  }

  private static long bytesOf(FeedEvent event) {
    return event instanceof FeedEvent.Changes batch
        ? batch.changes().stream()
            .mapToLong(change ->
                CHANGE_BYTES
                    + change.key().size()
                    + change.storedBytes().map(ByteString::size).orElse(0)
                    + Previous.bytesOf(change.previous()))
            .sum()
        : NOTICE_BYTES;
  }
}
