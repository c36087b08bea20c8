package io.flotilla.shardkv.store.resources;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory for all that the stores of a node have read from files and not yet used. Owned by the
 * stores' loop, except for {@link Rows}.
 *
 * <p>A request of a few bytes can name a row of 1 MiB or a range of 10,000 keys, so a bound on the
 * number of requests does not bound their memory. The budget has four parts:
 *
 * <pre>
 *   1/2   rows on their way from the read loop    further rows are not read
 *   1/4   keys of ranges that wait for their use  the oldest are dropped
 *   3/16  the search of one wide range            others wait, and hold nothing
 *   1/16  the searches of narrow ranges           others wait, and hold nothing
 * </pre>
 *
 * <p>One queue for all searches would make each narrow range wait for all wide ones.
 */
public final class ReadBudget {
  /** Keys that were not used within this time are dropped. */
  private static final long KEPT_NANOS = 1_000_000_000;

  private final EventLoop loop;
  private final long bytesMax;
  private final AtomicLong rowBytes = new AtomicLong();
  private final SequencedSet<Kept> kept = new LinkedHashSet<>();
  private final Lane wide;
  private final Lane narrow;
  private long keptBytes;

  ReadBudget(EventLoop loop, long bytesMax) {
    this.loop = loop;
    this.bytesMax = bytesMax;
    this.wide = new Lane(bytesMax / 16 * 3);
    this.narrow = new Lane(bytesMax / 16);
  }

  /** The rows of one read. The read loop adds them, and the stores' loop then releases them. */
  public final class Rows {
    private long bytes;

    /** Whether the node has room for another row. */
    public boolean hasRoom() {
      return rowBytes.get() < bytesMax / 2;
    }

    public long bytes() {
      return bytes;
    }

    public void add(long more) {
      bytes += more;
      rowBytes.addAndGet(more);
    }

    public void release() {
      add(-bytes);
    }
  }

  /** Where a search goes that has outgrown {@link #narrow}. It takes the whole lane. */
  public Lane wide() {
    return wide;
  }

  /** Where every search begins. */
  public Lane narrow() {
    return narrow;
  }

  /** Starts searches in the order in which they came, as far as their shares fit. */
  public static final class Lane {
    private record Waiting(long bytes, Runnable search) {}

    private final long bytesMax;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
    private long bytes;
    private boolean isStarting;

    private Lane(long bytesMax) {
      this.bytesMax = bytesMax;
    }

    public long bytesMax() {
      return bytesMax;
    }

    /** Runs {@code search} in its turn, possibly at once. It must {@link #leave} when it ends. */
    public void enter(long share, Runnable search) {
      waiting.add(new Waiting(share, search));
      start();
    }

    public void leave(long share) {
      bytes -= share;
      start();
    }

    /** A search may end at once, so this loops where it could recurse. */
    private void start() {
      if (isStarting) {
        return;
      }
      isStarting = true;
      while (!waiting.isEmpty() && (bytes == 0 || bytes + waiting.element().bytes() <= bytesMax)) {
        Waiting next = waiting.remove();
        bytes += next.bytes();
        next.search().run();
      }
      isStarting = false;
    }
  }

  /** Counts the keys that a search has found, until {@code forget} is called to drop them. */
  public Kept keep(long bytes, Runnable forget) {
    while (!kept.isEmpty() && keptBytes + bytes > bytesMax / 4) {
      kept.getFirst().drop();
    }
    Kept added = new Kept(bytes, forget);
    kept.add(added);
    keptBytes += bytes;
    return added;
  }

  /** The keys of one finished search. */
  public final class Kept {
    private final long bytes;
    private final Runnable forget;
    private final Timeout expiry;

    private Kept(long bytes, Runnable forget) {
      this.bytes = bytes;
      this.forget = forget;
      this.expiry = loop.schedule(KEPT_NANOS, this::drop);
    }

    public void drop() {
      if (kept.remove(this)) {
        keptBytes -= bytes;
        expiry.cancel();
        forget.run();
      }
    }
  }
}
