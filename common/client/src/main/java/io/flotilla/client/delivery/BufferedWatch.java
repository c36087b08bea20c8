package io.flotilla.client.delivery;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSink;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.client.watch.Watcher;
import io.flotilla.client.watch.Watchers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Fills a {@link ChangeBuffer} from a {@link Watcher}. Any thread may call or fail the watch, even
 * after the loop has stopped.
 */
public final class BufferedWatch implements Watch, WatchSink {
  private static final int BUFFER_BYTES = 1 << 20;

  private final EventLoop loop;
  private final Watcher watcher;
  private final CompletableFuture<Watch> opened;

  /** Present from the start of the watch. */
  private volatile Optional<ChangeBuffer> buffer = Optional.empty();

  private record Goal(WatchToken token, CompletableFuture<Void> reached) {}

  /** Owned by the loop. */
  private final List<Goal> goals = new ArrayList<>();

  private BufferedWatch(Watchers client, WatchSpec spec, long deadlineNanos) {
    this.loop = client.loop();
    this.opened = loop.newFuture();
    this.watcher = new Watcher(client, spec, deadlineNanos, this);
  }

  /** Starts a watch for an application. */
  public static CompletableFuture<Watch> open(Watchers client, WatchSpec spec, long deadlineNanos) {
    BufferedWatch watch = new BufferedWatch(client, spec, deadlineNanos);
    watch.watcher.start();
    return watch.opened;
  }

  @Override
  public CompletableFuture<List<KeyChange>> next() {
    return buffer.orElseThrow().next();
  }

  @Override
  public WatchToken token() {
    return buffer.orElseThrow().token();
  }

  @Override
  public CompletableFuture<?> hurry(WatchToken goal) {
    CompletableFuture<Void> reached = loop.newFuture();
    loop.execute(
        () -> {
          goals.add(new Goal(goal, reached));
          watcher.hurry(goal);
          completeGoals(watcher.token());
        });
    return reached;
  }

  @Override
  public void close() {
    failed(FlotillaException.closed("the watch is closed"));
    loop.execute(watcher::close);
  }

  @Override
  public void started(WatchToken token) {
    buffer = Optional.of(new ChangeBuffer(loop, token, () -> loop.execute(watcher::resume)));
    if (!opened.complete(this)) {
      close();
    }
  }

  @Override
  public boolean hasRoom() {
    return buffer.map(ChangeBuffer::bytes).orElse(0L) < BUFFER_BYTES;
  }

  @Override
  public void advanced(List<KeyChange> changes, WatchToken token) {
    buffer.orElseThrow().add(changes, token);
    buffer.orElseThrow().wake();
    completeGoals(token);
  }

  @Override
  public void failed(FlotillaException cause) {
    opened.completeExceptionally(cause);
    buffer.ifPresent(changes -> changes.fail(cause));
  }

  private void completeGoals(WatchToken received) {
    for (Iterator<Goal> open = goals.iterator(); open.hasNext(); ) {
      Goal goal = open.next();
      if (received.hasReached(goal.token())) {
        open.remove();
        goal.reached().complete(null);
      }
    }
  }
}
