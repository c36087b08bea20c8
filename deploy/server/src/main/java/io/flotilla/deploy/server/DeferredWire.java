package io.flotilla.deploy.server;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcWire;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.WireLimits;
import io.flotilla.base.port.PortGuard;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.rpc.Wire;
import io.flotilla.base.tls.Tls;
import io.flotilla.raft.transport.Frame;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A wire whose port opens only after the data directory is verified, so that a node that must not
 * run never appears on the network. Frames sent earlier are lost, as any wire allows.
 */
final class DeferredWire implements Wire, AutoCloseable {
  private final HostPort address;
  private final WireLimits limits;
  private final NetworkLoop loop;
  private final Consumer<Throwable> onFatal;
  private Optional<Listener> listener = Optional.empty();
  private volatile Optional<GrpcWire> opened = Optional.empty();

  DeferredWire(HostPort address, WireLimits limits, NetworkLoop loop, Consumer<Throwable> onFatal) {
    this.address = address;
    this.limits = limits;
    this.loop = loop;
    this.onFatal = onFatal;
  }

  /** Opens the port; one line for the operator if that fails. */
  synchronized void open(Tls tls, PortGuard guard) throws IOException {
    GrpcWire wire =
        GrpcWire.open(
            address.host(), address.port(), limits, loop, onFatal, tls, Frame::isFrom, guard);
    listener.ifPresent(wire::listen);
    opened = Optional.of(wire);
  }

  int framedConnections() {
    return opened.map(GrpcWire::framedConnections).orElse(0);
  }

  @Override
  public synchronized void listen(Listener receiver) {
    listener = Optional.of(receiver);
    opened.ifPresent(wire -> wire.listen(receiver));
  }

  @Override
  public boolean send(String peer, ByteString frame) {
    Optional<GrpcWire> wire = opened;
    return wire.isPresent() && wire.get().send(peer, frame);
  }

  @Override
  public void reconnect(String peer) {
    opened.ifPresent(wire -> wire.reconnect(peer));
  }

  @Override
  public synchronized void close() {
    opened.ifPresent(GrpcWire::close);
  }
}
