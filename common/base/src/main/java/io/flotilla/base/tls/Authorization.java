package io.flotilla.base.tls;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The password or token of a client, as the header of its calls. Any thread.
 *
 * <p>A token ends while its program runs, and a refused login ends that program's locks and
 * watches. So the transport shows its caller such a refusal only after the source of the header has
 * been read again, and has had no other one.
 *
 * <p>A header stays in use until a node refuses it. Taking each change at once does not work: a
 * user has only one password, so the new one must lie ready in its file while the cluster still
 * wants the old one.
 */
public final class Authorization {
  /** No password and no token. */
  public static final Authorization NONE = fixed("");

  /** The least time between two reads. It also lets a new password reach all nodes. */
  private static final long PAUSE_NANOS = 1_000_000_000L;

  /** How long a refused call waits for a read. It then fails as unavailable, and is retried. */
  private static final long PATIENCE_NANOS = 500_000_000;

  private final Optional<Supplier<String>> source;
  private final Background background;
  private final LongSupplier clock;
  private final List<Runnable> waiting = new ArrayList<>();
  private volatile String header;
  private State state = State.UNCHANGED;
  private String problem = "";
  private long readNanos;

  /** The progress or the result of the last read. */
  private enum State {
    READING,
    OVERDUE,
    CHANGED,
    UNCHANGED
  }

  /** Runs the reads, which may block, away from the caller. */
  public interface Background {
    /** Starts {@code read}, and runs {@code late} if it takes longer than {@code nanos}. */
    void start(Runnable read, long nanos, Runnable late);
  }

  private Authorization(
      String first, Optional<Supplier<String>> source, Background background, LongSupplier clock) {
    this.header = first;
    this.source = source;
    this.background = background;
    this.clock = clock;
    this.readNanos = clock.getAsLong() - PAUSE_NANOS;
  }

  /** A header that never changes. */
  public static Authorization fixed(String header) {
    return new Authorization(header, Optional.empty(), Authorization::onThreads, () -> 0);
  }

  /** Reads {@code source} now, and throws what that throws. Later failures keep the header. */
  public static Authorization from(Supplier<String> source) {
    return from(source, Authorization::onThreads, System::nanoTime);
  }

  /** The same on the given seams. */
  public static Authorization from(
      Supplier<String> source, Background background, LongSupplier clock) {
    return new Authorization(source.get(), Optional.of(source), background, clock);
  }

  /** The header for the next call; empty if there is none. It is a secret. */
  public String header() {
    return header;
  }

  /**
   * The reply for a request that carries the header {@code sent}.
   *
   * @param again repeats the request, if that header was refused and there is another one
   */
  public RpcReply guard(String sent, RpcReply reply, Runnable again) {
    return RpcReply.of(reply::answer, failure -> judge(sent, failure, again, reply::fail));
  }

  /** The same for a stream. It ends as unavailable, so that its owner opens another one. */
  public RpcStream.Listener guard(String sent, RpcStream.Listener listener) {
    return new RpcStream.Listener() {
      @Override
      public void onFrame(ByteString frame, Runnable taken) {
        listener.onFrame(frame, taken);
      }

      @Override
      public void onReady() {
        listener.onReady();
      }

      @Override
      public void onClosed(RpcFailure reason) {
        Runnable again = () -> listener.onClosed(passing(reason, "the client has new ones"));
        judge(sent, reason, again, listener::onClosed);
      }
    };
  }

  private void judge(String sent, RpcFailure failure, Runnable again, Consumer<RpcFailure> failed) {
    if (failure.code() != Code.UNAUTHENTICATED || source.isEmpty()) {
      failed.accept(failure);
      return;
    }
    Runnable decide = () -> verdict(sent, failure).ifPresentOrElse(failed, again);
    if (!waitsForRead(sent, decide)) {
      decide.run();
    }
  }

  private synchronized boolean waitsForRead(String sent, Runnable then) {
    if (!sent.equals(header) || state == State.OVERDUE) {
      return false;
    }
    if (state != State.READING) {
      if (clock.getAsLong() - readNanos < PAUSE_NANOS) {
        return false;
      }
      background.start(this::read, PATIENCE_NANOS, () -> late().forEach(Runnable::run));
      state = State.READING;
    }
    waiting.add(then);
    return true;
  }

  /** What the caller hears of a refusal; empty if it should try the present header. */
  private synchronized Optional<RpcFailure> verdict(String sent, RpcFailure refusal) {
    if (!sent.equals(header)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (state) {
          case READING, OVERDUE -> passing(refusal, "the client is reading them again");
          case CHANGED -> passing(refusal, "they may be too new for this node");
          case UNCHANGED -> new RpcFailure(refusal.code(), refusal.message() + problem);
        });
  }

  private static RpcFailure passing(RpcFailure refusal, String why) {
    return new RpcFailure(
        Code.UNAVAILABLE, "the credentials were rejected (" + refusal.message() + "), but " + why);
  }

  private void read() {
    String found = header;
    String failed = "";
    try {
      found = source.orElseThrow().get();
    } catch (Throwable ofTheApplication) {
      failed =
          "; no new one could be read: "
              + Optional.ofNullable(ofTheApplication.getMessage())
                  .orElseGet(ofTheApplication::toString);
    } finally {
      // Otherwise an exhausted heap would leave the read under way for ever.
      ended(found, failed).forEach(Runnable::run);
    }
  }

  private synchronized List<Runnable> ended(String found, String failed) {
    state = found.equals(header) ? State.UNCHANGED : State.CHANGED;
    header = found;
    problem = failed;
    readNanos = clock.getAsLong();
    return takeWaiting();
  }

  private synchronized List<Runnable> late() {
    if (state == State.READING) {
      state = State.OVERDUE;
    }
    return takeWaiting();
  }

  private List<Runnable> takeWaiting() {
    List<Runnable> taken = List.copyOf(waiting);
    waiting.clear();
    return taken;
  }

  /** Both threads end with the read, so a closed client leaves none behind. */
  private static void onThreads(Runnable read, long nanos, Runnable late) {
    Thread reader = startDaemon("flotilla-login", read);
    startDaemon(
        "flotilla-login-timer",
        () -> {
          try {
            TimeUnit.NANOSECONDS.timedJoin(reader, nanos);
          } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
          }
          if (reader.isAlive()) {
            late.run();
          }
        });
  }

  private static Thread startDaemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
