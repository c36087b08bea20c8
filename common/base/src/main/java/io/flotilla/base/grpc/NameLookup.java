package io.flotilla.base.grpc;

import com.google.common.net.InetAddresses;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.runtime.Daemons;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.StatusOr;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Resolves one address for all channels that are made to it, by the JDK's resolver. Any thread.
 *
 * <p>gRPC's own resolver reads the address as a URI, which rules out names with an underscore. It
 * also adds a second cache, and logs a stack trace for every failure.
 */
final class NameLookup extends NameResolver.Factory {
  static final String TARGET = "flotilla:///node";

  private static final Executor THREADS = Daemons.pool("flotilla-lookup");

  private final HostPort address;

  /** The one IP address of the name to connect to; empty for all of them. */
  private final Optional<String> chosen;

  private final AtomicBoolean isUnresolved = new AtomicBoolean();

  private NameLookup(HostPort address, Optional<String> chosen) {
    this.address = address;
    this.chosen = chosen;
  }

  /**
   * Reads {@code host:port}, or an address that {@link #lookUpNodes} has given.
   *
   * @throws IllegalArgumentException if it is neither
   */
  static NameLookup of(String text) {
    int slash = text.indexOf('/');
    return slash >= 0 && InetAddresses.isInetAddress(text.substring(slash + 1))
        ? new NameLookup(
            HostPort.parse(text.substring(0, slash)), Optional.of(text.substring(slash + 1)))
        : new NameLookup(HostPort.parse(text), Optional.empty());
  }

  /**
   * See {@link Rpc#lookUp}. A failure is not logged, because the connection to the name does so.
   */
  static boolean lookUpNodes(String text, Consumer<List<String>> then) {
    NameLookup name;
    try {
      name = of(text);
    } catch (IllegalArgumentException invalid) {
      return false;
    }
    if (name.chosen.isPresent() || name.address.isNumeric()) {
      return false;
    }
    THREADS.execute(() -> then.accept(name.nodes(text)));
    return true;
  }

  /** Blocks. One IPv4 and one IPv6 address count as one node, as those of localhost are. */
  private List<String> nodes(String text) {
    try {
      List<InetAddress> found =
          Stream.of(InetAddress.getAllByName(address.host())).distinct().toList();
      return found.size() == found.stream().map(InetAddress::getClass).distinct().count()
          ? List.of(text)
          : found.stream().map(each -> address + "/" + each.getHostAddress()).toList();
    } catch (IOException unknown) {
      return List.of();
    }
  }

  HostPort address() {
    return address;
  }

  /** Gives {@code then} the addresses, on another thread. None if the name does not resolve. */
  void lookUp(Consumer<List<SocketAddress>> then) {
    THREADS.execute(() -> then.accept(addresses()));
  }

  /** Whether the last lookup failed. */
  boolean isUnresolved() {
    return isUnresolved.get();
  }

  @Override
  public String getDefaultScheme() {
    return "flotilla";
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new Resolver(args);
  }

  /** Blocks. Empty if the name does not resolve. */
  private List<SocketAddress> addresses() {
    try {
      String host = chosen.orElse(address.host());
      SocketAddress relayed =
          RelayProxy.CONFIGURED.proxyFor(InetSocketAddress.createUnresolved(host, address.port()));
      if (relayed != null) {
        return List.of(relayed);
      }
      InetAddress[] found = InetAddress.getAllByName(host);
      isUnresolved.set(false);
      return Stream.of(found)
          .<SocketAddress>map(each -> new InetSocketAddress(each, address.port()))
          .toList();
    } catch (IOException unknown) {
      if (!isUnresolved.getAndSet(true)) {
        System.getLogger(NameLookup.class.getName())
            .log(System.Logger.Level.WARNING, "the host name of " + address + " does not resolve");
      }
      return List.of();
    }
  }

  /** The resolver of one channel. Owned by that channel's synchronization context. */
  private final class Resolver extends NameResolver {
    private final Args args;
    private Optional<Listener2> listener = Optional.empty();
    private boolean isResolving;

    Resolver(Args args) {
      this.args = args;
    }

    @Override
    public String getServiceAuthority() {
      return address.toString();
    }

    @Override
    public void start(Listener2 given) {
      listener = Optional.of(given);
      refresh();
    }

    @Override
    public void refresh() {
      if (!isResolving && listener.isPresent()) {
        isResolving = true;
        lookUp(this::resolved);
      }
    }

    @Override
    public void shutdown() {
      listener = Optional.empty();
    }

    /** An empty list fails waiting calls as an error would, but gRPC does not log it. */
    private void resolved(List<SocketAddress> found) {
      List<EquivalentAddressGroup> groups =
          found.stream().map(EquivalentAddressGroup::new).toList();
      ResolutionResult result =
          ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(groups)).build();
      args.getSynchronizationContext()
          .execute(() -> {
            isResolving = false;
            listener.ifPresent(channel -> channel.onResult2(result));
          });
    }
  }
}
