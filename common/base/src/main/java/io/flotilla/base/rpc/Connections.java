package io.flotilla.base.rpc;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The client's connections: one an address, opened when first needed.
 *
 * <p>One that failed is thrown away rather than left to gRPC's own backoff, which grows to two
 * minutes: a server that comes back is found by the first question after {@link #PAUSE_NANOS}. One
 * that only takes long is kept ({@link Connection}). Any thread; no lock is held while a channel
 * works.
 */
final class Connections {
  /** How long an address that refused is not tried again; questions meanwhile fail at once. */
  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * How long the other machine's kernel may take to accept. It does so without the server process,
   * and Netty looks at what has arrived before it looks at its clock: no lack of processor time on
   * either side makes this too short.
   */
  private static final int ACCEPT_MILLIS_MAX = 2_000;

  private static final String CLOSED = "the connection was closed";

  private final Map<String, Slot> slots = new ConcurrentHashMap<>();
  private final RpcLimits limits;
  private final Optional<NetworkLoop> loop;
  private final Patience patience;
  private volatile boolean closed;

  Connections(RpcLimits limits, Optional<NetworkLoop> loop, Patience patience) {
    this.limits = limits;
    this.loop = loop;
    this.patience = patience;
  }

  /**
   * The connection to {@code address}; empty if that is no address, refused just now, or closed.
   */
  Optional<Connection> to(String address) {
    Slot slot = slots.get(address);
    if (slot == null) {
      slot = slots.computeIfAbsent(address, a -> new Slot());
      evictBeyondBound(slot);
    }
    return slot.connection(address);
  }

  /** The connection could not be made; gRPC said {@code status}. */
  void failed(String address, Connection connection, Status status) {
    Slot slot = slots.get(address);
    if (slot != null) {
      slot.drop(connection, status);
    }
  }

  /** Why the last connection to {@code address} could not be made. */
  String failureOf(String address) {
    Slot slot = slots.get(address);
    return slot == null || closed ? CLOSED : slot.failure;
  }

  void close() {
    closed = true;
    for (Slot slot : slots.values()) {
      slot.take().ifPresent(Connection::shutdownNow);
    }
  }

  private void evictBeyondBound(Slot newcomer) {
    while (slots.size() > limits.addressesMax()) {
      String oldest = "";
      long oldestAge = -1;
      long now = System.nanoTime();
      for (Map.Entry<String, Slot> entry : slots.entrySet()) {
        long age = now - entry.getValue().usedNanos;
        if (entry.getValue() != newcomer && age > oldestAge) {
          oldest = entry.getKey();
          oldestAge = age;
        }
      }
      Slot evicted = slots.remove(oldest);
      if (evicted == null) {
        return;
      }
      // Calls under way finish.
      evicted.take().ifPresent(Connection::shutdown);
    }
  }

  /** The alternative to the deprecated factory is a registry shared with the application. */
  @SuppressWarnings("deprecation")
  private ManagedChannel connect(NameLookup lookup) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(NameLookup.TARGET).nameResolverFactory(lookup);
    loop.ifPresent(given -> given.carry(builder));
    return builder
        .usePlaintext()
        .directExecutor()
        .disableRetry()
        .disableServiceConfigLookUp()
        .maxInboundMessageSize(limits.messageBytesMax())
        .maxInboundMetadataSize(limits.metadataBytesMax())
        .keepAliveTime(limits.keepAliveNanos(), TimeUnit.NANOSECONDS)
        .keepAliveTimeout(limits.keepAliveTimeoutNanos(), TimeUnit.NANOSECONDS)
        .idleTimeout(limits.idleNanos(), TimeUnit.NANOSECONDS)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, ACCEPT_MILLIS_MAX)
        .build();
  }

  /** What is known about one address. */
  private final class Slot {
    private Optional<Long> failedNanos = Optional.empty();
    private Patience given = patience;
    private Optional<NameLookup> lookup = Optional.empty();
    private volatile String failure = CLOSED;
    private volatile Optional<Connection> connection = Optional.empty();
    private volatile long usedNanos = System.nanoTime();

    Optional<Connection> connection(String address) {
      usedNanos = System.nanoTime();
      Optional<Connection> current = connection;
      if (current.isPresent() && current.get().isHopeless()) {
        replace(current.get());
        current = connection;
      }
      return current.isEmpty() ? open(address) : current;
    }

    private synchronized Optional<Connection> open(String address) {
      boolean paused =
          failedNanos.isPresent() && System.nanoTime() - failedNanos.get() < PAUSE_NANOS;
      if (connection.isEmpty() && !paused && !closed) {
        try {
          lookup = lookup.or(() -> Optional.of(new NameLookup(HostPort.parse(address))));
          connection = Optional.of(new Connection(connect(lookup.orElseThrow()), given));
        } catch (IllegalArgumentException e) {
          failure = String.valueOf(e.getMessage());
          return Optional.empty();
        }
      }
      return connection;
    }

    private void replace(Connection hopeless) {
      synchronized (this) {
        if (connection.isEmpty() || connection.get() != hopeless) {
          return;
        }
        given = given.longer();
        failure = FailureStatus.STILL_CONNECTING;
        connection = Optional.empty();
      }
      hopeless.shutdownNow();
    }

    void drop(Connection failed, Status status) {
      synchronized (this) {
        if (connection.isEmpty() || connection.get() != failed) {
          return;
        }
        given = patience;
        failedNanos = Optional.of(System.nanoTime());
        failure =
            lookup.orElseThrow().isUnresolved()
                ? "the host name does not resolve"
                : FailureStatus.connectFailure(status);
        connection = Optional.empty();
      }
      failed.shutdown();
    }

    /** Takes the connection out; whoever shuts it down does so without this lock. */
    synchronized Optional<Connection> take() {
      Optional<Connection> taken = connection;
      connection = Optional.empty();
      return taken;
    }
  }
}
