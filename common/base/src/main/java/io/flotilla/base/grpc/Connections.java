package io.flotilla.base.grpc;

import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.tls.GrpcTls;
import io.flotilla.base.tls.HandshakeFailure;
import io.flotilla.base.tls.Tls;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The client's connections: one per address, opened on first use.
 *
 * <p>A failed connection is discarded, because gRPC's own backoff grows to two minutes. The first
 * request after {@link #PAUSE_NANOS} then finds a restarted server. A connection that is only slow
 * is kept ({@link Connection}). Any thread; no lock is held during channel operations.
 */
final class Connections {
  /** The backoff after a refused connection. Requests fail immediately during it. */
  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * The TCP connect timeout. The peer's kernel accepts without the server process, and Netty
   * handles I/O before timers, so processor starvation on either side cannot trigger it.
   */
  private static final int ACCEPT_MILLIS_MAX = 2_000;

  private static final String CLOSED = "the connection was closed";

  private final Map<String, Slot> slots = new ConcurrentHashMap<>();
  private final RpcLimits limits;
  private final Optional<NetworkLoop> loop;
  private final ConnectTimeouts timeouts;
  private final Tls tls;
  private volatile boolean closed;

  Connections(RpcLimits limits, Optional<NetworkLoop> loop, ConnectTimeouts timeouts, Tls tls) {
    this.tls = tls;
    this.limits = limits;
    this.loop = loop;
    this.timeouts = timeouts;
  }

  /**
   * The connection to {@code address}; empty if the address is invalid or in backoff, or after
   * close.
   */
  Optional<Connection> to(String address) {
    Slot slot = slots.get(address);
    if (slot == null) {
      slot = slots.computeIfAbsent(address, a -> new Slot());
      evictBeyondBound(slot);
    }
    return slot.connection(address);
  }

  /** Records that connecting failed with {@code status}. */
  void failed(String address, Connection connection, Status status) {
    Slot slot = slots.get(address);
    if (slot != null) {
      slot.drop(address, connection, status);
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
  private ManagedChannel connect(NameLookup lookup, boolean isEncrypted) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(NameLookup.TARGET).nameResolverFactory(lookup);
    loop.ifPresent(given -> given.carry(builder, isEncrypted));
    if (isEncrypted) {
      GrpcTls.secure(builder, tls);
    } else {
      builder.usePlaintext();
    }
    return builder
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
    private ConnectTimeouts given = timeouts;
    private boolean isEncrypted = tls.isEnabled();
    private Optional<NameLookup> lookup = Optional.empty();
    private volatile String failure = CLOSED;
    private volatile Optional<Connection> connection = Optional.empty();
    private volatile long usedNanos = System.nanoTime();

    Optional<Connection> connection(String address) {
      usedNanos = System.nanoTime();
      Optional<Connection> current = connection;
      if (current.isPresent() && current.get().isStalled()) {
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
          connection =
              Optional.of(new Connection(connect(lookup.orElseThrow(), isEncrypted), given));
        } catch (IllegalArgumentException e) {
          failure = String.valueOf(e.getMessage());
          return Optional.empty();
        }
      }
      return connection;
    }

    private void replace(Connection stalled) {
      synchronized (this) {
        if (connection.isEmpty() || connection.get() != stalled) {
          return;
        }
        given = given.longer();
        failure = FailureStatus.STILL_CONNECTING;
        connection = Optional.empty();
      }
      stalled.shutdownNow();
    }

    void drop(String address, Connection failed, Status status) {
      synchronized (this) {
        if (connection.isEmpty() || connection.get() != failed) {
          return;
        }
        given = timeouts;
        failedNanos = Optional.of(System.nanoTime());
        failure =
            lookup.orElseThrow().isUnresolved()
                ? "the host name does not resolve"
                : diagnose(address, status);
        connection = Optional.empty();
      }
      failed.shutdown();
    }

    /**
     * Explains a failure and chooses the next attempt's protocol. If TLS is optional, plaintext
     * follows when the other side seems to have no TLS, and TLS follows every other failure.
     */
    private String diagnose(String address, Status status) {
      Optional<HandshakeFailure> handshake =
          isEncrypted ? HandshakeFailure.of(status) : Optional.empty();
      if (handshake.isEmpty()) {
        isEncrypted = tls.isEnabled();
        return FailureStatus.connectFailure(status);
      }
      isEncrypted = tls.isRequired() || !handshake.get().mayBePlaintext();
      String reason = handshake.get().reason();
      if (!reason.equals(failure)) {
        GrpcTls.logFailure(tls, address, reason);
      }
      return reason;
    }

    /** Removes the connection. The caller shuts it down outside this lock. */
    synchronized Optional<Connection> take() {
      Optional<Connection> taken = connection;
      connection = Optional.empty();
      return taken;
    }
  }
}
