package io.flotilla.base.grpc;

import io.flotilla.base.port.SocketStream;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.tls.GrpcTls;
import io.flotilla.base.tls.Tls;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.proxy.HttpProxyHandler;
import io.grpc.netty.shaded.io.netty.handler.proxy.ProxyConnectionEvent;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.resolver.NoopAddressResolverGroup;
import java.io.EOFException;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * One attempt to open a {@link ByteStream}: the lookup, each address of the name in turn, the relay
 * if there is one, and TLS. On the loop.
 */
final class Dial {
  /** Hears how the attempt goes. It gets either {@code accept} or {@code failed}, once. */
  interface Owner extends ByteStream.Acceptor {
    /** The owner must close this socket when it ends itself. */
    void opened(Channel socket);

    void failed(Throwable cause);
  }

  private final NetworkLoop loop;
  private final NameLookup name;
  private final Tls tls;
  private final Owner owner;
  private final ArrayDeque<SocketAddress> untried = new ArrayDeque<>();
  private Optional<Channel> socket = Optional.empty();
  private boolean isOver;

  /** It says more than a later address that refuses the connection. */
  private Optional<Throwable> handshakeFailure = Optional.empty();

  Dial(NetworkLoop loop, NameLookup name, Tls tls, Owner owner) {
    this.loop = loop;
    this.name = name;
    this.tls = tls;
    this.owner = owner;
  }

  /** Fails with a {@link TimeoutException} after {@code waitNanos}. */
  void start(long waitNanos) {
    loop.schedule(waitNanos, () -> fail(new TimeoutException()));
    name.lookUp(found -> loop.execute(() -> found(found)));
  }

  private void found(List<SocketAddress> addresses) {
    untried.addAll(addresses);
    next(new UnknownHostException());
  }

  private void next(Throwable lastFailure) {
    if (isOver || untried.isEmpty()) {
      fail(handshakeFailure.orElse(lastFailure));
      return;
    }
    SocketAddress address = untried.remove();
    Optional<HttpConnectProxiedSocketAddress> relayed =
        address instanceof HttpConnectProxiedSocketAddress through
            ? Optional.of(through)
            : Optional.empty();
    Bootstrap client = new Bootstrap();
    loop.carry(client);
    Handshakes handshakes =
        new Handshakes(relayed.map(HttpConnectProxiedSocketAddress::getProxyAddress));
    ChannelFuture connected =
        client
            .resolver(NoopAddressResolverGroup.INSTANCE)
            .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Connections.ACCEPT_MILLIS_MAX)
            .handler(handshakes)
            .connect(relayed.isPresent() ? relayed.get().getTargetAddress() : address);
    socket = Optional.of(connected.channel());
    owner.opened(connected.channel());
    var _ =
        connected.addListener(done -> {
          if (!done.isSuccess()) {
            handshakes.giveUp(connected.channel(), done.cause());
          }
        });
  }

  private void fail(Throwable cause) {
    if (!isOver) {
      isOver = true;
      var _ = socket.map(Channel::close);
      owner.failed(cause);
    }
  }

  /** Waits for the last handshake of one socket, and then gives its place to the stream. */
  private final class Handshakes extends ChannelInboundHandlerAdapter {
    private final Optional<SocketAddress> relay;
    private boolean isConnected;
    private boolean isGivenUp;

    Handshakes(Optional<SocketAddress> relay) {
      this.relay = relay;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (tls.isEnabled()) {
        HostPort address = name.address();
        GrpcTls.secure(context.channel(), tls, address.host(), address.port());
      }
      relay.ifPresent(proxy -> context.pipeline().addFirst(new HttpProxyHandler(proxy)));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      isConnected = true;
      if (!tls.isEnabled() && relay.isEmpty()) {
        begin(context);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
        // A refused connect fails the handshake too, but has a better reason.
        if (isConnected) {
          giveUp(context.channel(), handshake.cause());
        }
      } else if (event instanceof SslHandshakeCompletionEvent
          || (event instanceof ProxyConnectionEvent && !tls.isEnabled())) {
        begin(context);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      giveUp(context.channel(), cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      giveUp(context.channel(), new EOFException());
    }

    /** Goes on to the next address. One failure is often reported in several ways. */
    void giveUp(Channel channel, Throwable cause) {
      if (!isGivenUp) {
        isGivenUp = true;
        if (isConnected && handshakeFailure.isEmpty()) {
          handshakeFailure = Optional.of(cause);
        }
        var _ = channel.close();
        loop.execute(() -> next(cause));
      }
    }

    private void begin(ChannelHandlerContext context) {
      if (!isOver && !isGivenUp) {
        isOver = true;
        SocketStream stream = new SocketStream(CallerMemory.UNLIMITED, () -> {});
        context.pipeline().replace(this, null, stream.handler());
        stream.begin(owner);
      }
    }
  }
}
