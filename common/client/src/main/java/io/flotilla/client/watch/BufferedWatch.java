package io.flotilla.client.watch;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Holds changes until the application asks for them. The loop owns the buffer. Any thread may add a
 * call or fail the watch, even after the loop has stopped.
 */
final class BufferedWatch implements Watch, WatchSink {
  private static final int BUFFER_BYTES = 1 << 20;
  private static final int CHANGE_OVERHEAD_BYTES = 200;

  private final EventLoop loop;
  private final Watcher watcher;
  private final CompletableFuture<Watch> opened;
  private final ConcurrentLinkedQueue<CompletableFuture<List<KeyChange>>> waiting =
      new ConcurrentLinkedQueue<>();
  private volatile Optional<FlotillaException> failure = Optional.empty();
  private final List<KeyChange> buffer = new ArrayList<>();
  private long bufferBytes;
  private Optional<WatchToken> received = Optional.empty();
  private Optional<WatchToken> returned = Optional.empty();
  private volatile Optional<WatchToken> passed = Optional.empty();

  BufferedWatch(Watchers client, WatchSpec spec, long deadlineNanos) {
    this.loop = client.loop();
    this.opened = loop.newFuture();
    this.watcher = new Watcher(client, spec, deadlineNanos, this);
  }

  CompletableFuture<Watch> open() {
    watcher.start();
    return opened;
  }

  @Override
  public CompletableFuture<List<KeyChange>> next() {
    CompletableFuture<List<KeyChange>> next = loop.newFuture();
    waiting.add(next);
    failure.ifPresentOrElse(this::failed, () -> loop.execute(this::serve));
    return next;
  }

  @Override
  public WatchToken token() {
    return passed.orElseThrow();
  }

  @Override
  public void close() {
    failed(new FlotillaException(FlotillaException.Code.UNAVAILABLE, "the watch is closed"));
    loop.execute(watcher::close);
  }

  @Override
  public void started(WatchToken token) {
    received = Optional.of(token);
    returned = received;
    passed = received;
    if (!opened.complete(this)) {
      close();
    }
  }

  @Override
  public boolean hasRoom() {
    return bufferBytes < BUFFER_BYTES;
  }

  @Override
  public void advanced(List<KeyChange> changes, WatchToken token) {
    for (KeyChange change : changes) {
      bufferBytes +=
          CHANGE_OVERHEAD_BYTES
              + change.key().size()
              + change.value().orElse(ByteString.EMPTY).size();
    }
    buffer.addAll(changes);
    received = Optional.of(token);
    serve();
  }

  @Override
  public void failed(FlotillaException cause) {
    failure = failure.or(() -> Optional.of(cause));
    opened.completeExceptionally(cause);
    for (var next = waiting.poll(); next != null; next = waiting.poll()) {
      next.completeExceptionally(cause);
    }
  }

  private void serve() {
    while (isAwaited()) {
      if (buffer.isEmpty()) {
        returned = received;
        passed = received;
        return;
      }
      passed = returned;
      var next = waiting.poll();
      if (next != null && next.complete(List.copyOf(buffer))) {
        returned = received;
        buffer.clear();
        bufferBytes = 0;
        watcher.resume();
      }
    }
  }

  private boolean isAwaited() {
    waiting.removeIf(CompletableFuture::isDone);
    return !waiting.isEmpty();
  }
}
