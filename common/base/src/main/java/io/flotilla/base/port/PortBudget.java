package io.flotilla.base.port;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.flotilla.base.rpc.CallerMemory;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Shares the {@link PortLimits} among the connections of a port. Any thread.
 *
 * <p>Each connection has a small allowance, so small calls are always served. The bytes above the
 * allowances meet three limits:
 *
 * <ul>
 *   <li>Half of the budget may be held for a whole {@link #sweep} interval. A burst to a caller
 *       that reads drains sooner. The work of running calls does not count, because its caller
 *       would lose the reply to a write that has taken effect.
 *   <li>At three quarters, services refuse what they can.
 *   <li>Above the budget, a connection that grows is closed.
 * </ul>
 *
 * <p>A connection takes a place when a service first asks for room, which only calls on keys do.
 * Some connections of the port have no place. So other nodes and operators can connect, however
 * many clients there are. The client port and the Redis port share the places, but each gets a few
 * even if the other has taken them all.
 */
public final class PortBudget {
  /** The time between two calls of {@link #sweep}. */
  public static final long SWEEP_NANOS = 1_000_000_000L;

  static final long ALLOWANCE_BYTES = 16 << 10;

  /** A connection's share is at least the budget divided by this. */
  private static final int SHARES_MAX = 64;

  /** One in so many connections of a full port has no place. */
  private static final int SPARE_SHARE = 8;

  /** Either port may always give a place to one in so many connections. */
  private static final int ASSURED_SHARE = 32;

  /** The ports that share a budget. */
  enum Port {
    CLIENT,
    REDIS
  }

  private final PortLimits limits;
  private final Multiset<Port> placed = EnumMultiset.create(Port.class);
  private final Set<Account> open = new LinkedHashSet<>();

  /** The connections that have made no call, oldest first. */
  private final Set<Account> silent = new LinkedHashSet<>();

  /** The other connections without a place, the least recently active first. */
  private final Set<Account> unplaced = new LinkedHashSet<>();

  /** Includes connections that are being closed, until their buffers are free. */
  private volatile long total;

  /** Starts to close a connection. It runs under the budget's lock, and must not block. */
  interface Closer {
    void close(Rejection.Reason reason, String detail);
  }

  public PortBudget(PortLimits limits) {
    this.limits = limits;
  }

  /** The open connections. */
  public synchronized int connections() {
    return open.size();
  }

  /** How many connections may use keys. */
  public int places() {
    return limits.connections() - limits.connections() / SPARE_SHARE;
  }

  /** How many more connections may use keys, on whichever port. */
  public synchronized int freePlaces() {
    return Math.max(0, places() - placed.size());
  }

  /** Says which port refuses new clients; empty if none does. */
  public synchronized Optional<String> shortage() {
    if (freePlaces() > 0) {
      return Optional.empty();
    }
    String full = "the client port and the Redis API are";
    if (hasPlaceAt(Port.CLIENT)) {
      full = "the Redis API is";
    } else if (hasPlaceAt(Port.REDIS)) {
      full = "the client port is";
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "%s full, so new clients are rejected: %d Redis connections and %d others are open",
            full,
            placed.count(Port.REDIS),
            placed.count(Port.CLIENT)));
  }

  private boolean hasPlaceAt(Port port) {
    return freePlaces() > 0 || placed.count(port) < limits.connections() / ASSURED_SHARE;
  }

  /** The bytes that all connections may hold together. */
  public long bytesMax() {
    return limits.bytes();
  }

  /** The bytes that connections hold above their allowances. */
  public long heldBytes() {
    return total;
  }

  /** Closes the connections that have held the most since the last sweep, until the rest fits. */
  public synchronized void sweep() {
    List<Account> holding =
        open.stream()
            .filter(account -> account.lowest > 0)
            .sorted(Comparator.comparingLong(account -> -account.lowest))
            .toList();
    long bytes = holding.stream().mapToLong(account -> account.lowest).sum();
    for (int i = 0; bytes > limits.bytes() / 2; i++) {
      bytes -= holding.get(i).lowest;
      holding.get(i).close(Rejection.Reason.MEMORY, "it holds too much memory for too long");
    }
    open.forEach(account -> account.lowest = account.waiting());
  }

  /**
   * A full port closes a connection without a place. It takes one from the larger set: silent
   * connections must not displace all callers, and a new one needs time for its first call.
   */
  synchronized Account open(Port port, Closer closer) {
    Account account = new Account(port, closer);
    open.add(account);
    silent.add(account);
    if (open.size() > limits.connections()) {
      (silent.size() >= unplaced.size() ? silent : unplaced)
          .iterator()
          .next()
          .close(Rejection.Reason.CONNECTIONS, "the port has too many connections");
    }
    return account;
  }

  /** The bytes of one connection. */
  final class Account implements CallerMemory {
    private final Port port;
    private final Closer closer;
    private volatile long held;
    private volatile boolean isClosed;
    private volatile boolean hasPlace;

    private long work;

    /** The lowest {@link #waiting} since the last sweep. */
    private long lowest;

    private Account(Port port, Closer closer) {
      this.port = port;
      this.closer = closer;
    }

    /** The share shrinks as the port fills, so the first connections leave room for later ones. */
    @Override
    public boolean hasRoom(long bytes) {
      long share = Math.max(limits.bytes() / 2 - total, limits.bytes() / SHARES_MAX);
      return !isClosed
          && (hasPlace || takePlace())
          && (held + bytes <= ALLOWANCE_BYTES
              || (held <= share && total + bytes <= limits.bytes() / 4 * 3));
    }

    @Override
    public boolean add(long bytes) {
      synchronized (PortBudget.this) {
        if (!hasPlace && !isClosed) {
          leaveSpares();
          unplaced.add(this);
        }
        if (bytes > 0 && held + bytes > ALLOWANCE_BYTES && total + bytes > limits.bytes()) {
          close(Rejection.Reason.MEMORY, "the memory for connections is used up");
        }
        if (!isClosed) {
          set(held + bytes);
        }
        return !isClosed;
      }
    }

    @Override
    public boolean addWork(long bytes) {
      synchronized (PortBudget.this) {
        work += bytes;
        return add(bytes);
      }
    }

    /** The connection has ended, and its buffers are free. */
    void ended() {
      synchronized (PortBudget.this) {
        leave();
        set(0);
      }
    }

    private boolean takePlace() {
      synchronized (PortBudget.this) {
        if (!hasPlace && !isClosed && hasPlaceAt(port)) {
          hasPlace = true;
          placed.add(port);
          leaveSpares();
        }
        return hasPlace;
      }
    }

    private void set(long bytes) {
      long others = total - excess();
      held = bytes;
      total = others + excess();
      lowest = Math.min(lowest, waiting());
    }

    /** The excess that waits for the caller. */
    private long waiting() {
      return Math.max(0, excess() - work);
    }

    private long excess() {
      return Math.max(0, held - ALLOWANCE_BYTES);
    }

    private void close(Rejection.Reason reason, String detail) {
      if (!isClosed) {
        leave();
        closer.close(reason, detail);
      }
    }

    private void leave() {
      isClosed = true;
      if (open.remove(this) && hasPlace) {
        placed.remove(port);
      }
      leaveSpares();
    }

    private void leaveSpares() {
      silent.remove(this);
      unplaced.remove(this);
    }
  }
}
