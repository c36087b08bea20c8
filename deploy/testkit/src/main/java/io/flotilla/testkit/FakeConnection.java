package io.flotilla.testkit;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Nesting;
import io.flotilla.client.coordination.Tasks;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * What one client of the fake has for itself: its watches, feeds and locks, and the faults that lie
 * between it and the keys. Thread-safe.
 */
final class FakeConnection {
  static final String NO_ANSWER = "no node responds, because the fake is disconnected";

  /** The direction in which a write's message is lost. */
  enum Loss {
    REQUEST,
    ANSWER
  }

  final List<FakeWatch> watches = new CopyOnWriteArrayList<>();
  final List<FakeFeed> feeds = new CopyOnWriteArrayList<>();
  final Tasks coordination;
  final Nesting nesting;

  private final FakeRows rows;
  private final Queue<Loss> losses = new ConcurrentLinkedQueue<>();
  private volatile boolean isConnected = true;

  /** The monitor of {@code rows} guards it. */
  private boolean isClosed;

  FakeConnection(FakeRows rows, EventLoop timers, Nesting nesting) {
    this.nesting = nesting;
    this.rows = rows;
    this.coordination = new Tasks(timers);
  }

  void lose(Loss loss) {
    losses.add(loss);
  }

  void setConnected(boolean isConnected) {
    this.isConnected = isConnected;
  }

  boolean isConnected() {
    return isConnected;
  }

  /** Runs {@code call} with the monitor of the rows, if this client reaches them. */
  <S> S send(Supplier<S> call) {
    synchronized (rows) {
      if (isClosed) {
        throw FlotillaException.closed("the client is closed; nothing was changed");
      } else if (!isConnected) {
        throw new FlotillaException(
            Code.UNAVAILABLE, "deadline exceeded; nothing was changed: " + NO_ANSWER);
      }
      return call.get();
    }
  }

  /** Runs a write within {@link #send}, and applies the next loss to it. */
  <S> S write(Supplier<S> write) {

    Loss loss = losses.poll();
    if (loss == null) {
      return write.get();
    }
    FlotillaException unknown =
        new FlotillaException(
            Code.UNKNOWN_OUTCOME,
            "deadline exceeded before a response arrived; it may have taken effect");
    if (loss == Loss.ANSWER) {
      try {
        var _ = write.get();
      } catch (FlotillaException refusalThatIsLostToo) {
        throw unknown;
      }
    }
    throw unknown;
  }

  /** Gives the watches and feeds the changes that they wait for. */
  void serve() {
    watches.removeIf(FakeWatch::hasEnded);
    watches.forEach(FakeWatch::serve);
    feeds.removeIf(FakeFeed::hasEnded);
    feeds.forEach(feed -> feed.serve(false));
  }

  void close() {
    synchronized (rows) {
      isClosed = true;
    }
    coordination.close();
    watches.forEach(watch -> watch.end("the client is closed"));
    feeds.forEach(FakeFeed::close);
  }
}
