package io.flotilla.deploy.http;

import io.flotilla.base.grpc.SocketPort;
import io.flotilla.base.port.InboundConnection;
import io.flotilla.base.port.PortGuard;
import io.flotilla.base.port.ProtocolDetector;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.tls.ServerTls;
import io.flotilla.base.tls.Tls;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One listening port. It has its own loop, so that it answers while the node's loop is stalled. */
public final class HttpPort implements AutoCloseable {
  private static final int IDLE_SECONDS_MAX = 90;
  private static final int HEADER_BYTES_MAX = 32 << 10;
  private static final int BODY_BYTES_MAX = 16 << 10;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("flotilla-admin-loop", true), NioIoHandler.newFactory());
  private final ChannelGroup connections =
      new DefaultChannelGroup(loop.next(), /* stayClosed= */ true);
  private final Tls tls;
  private final PortGuard guard;
  private final Consumer<Exchange> handler;
  private volatile Optional<SocketPort> listening = Optional.empty();

  /** {@code handler} runs on the port's loop and must not block. */
  public HttpPort(Tls tls, PortGuard guard, Consumer<Exchange> handler) {
    this.tls = tls;
    this.guard = guard;
    this.handler = handler;
  }

  /**
   * Opens the port.
   *
   * @throws IOException with one line for the operator
   */
  public void open(HostPort address) throws IOException {
    ServerBootstrap server =
        new ServerBootstrap().group(loop).channel(NioServerSocketChannel.class);
    listening = Optional.of(SocketPort.open(address, server, tls, guard, this::serve));
  }

  @Override
  public void close() {
    // A loop that is told to stop in the middle of a turn may end without closing its channels.
    listening.ifPresent(SocketPort::close);
    listening = Optional.empty();
    var _ = connections.close().awaitUninterruptibly(5, TimeUnit.SECONDS);
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
  }

  private void serve(Channel channel, InboundConnection connection) {
    connections.add(channel);
    channel
        .pipeline()
        .addLast(
            new Detector(connection),
            new IdleStateHandler(0, IDLE_SECONDS_MAX, 0),
            new HttpServerCodec(new HttpDecoderConfig().setMaxHeaderSize(HEADER_BYTES_MAX)),
            new HttpObjectAggregator(BODY_BYTES_MAX),
            new HttpConnection(connection, handler));
  }

  private final class Detector extends ProtocolDetector {
    Detector(InboundConnection connection) {
      super(connection, tls, ServerTls::forHttp, () -> {});
    }

    @Override
    protected void refuse(ChannelHandlerContext context, boolean hasTls) {
      HttpConnection.refuse(
          context,
          hasTls ? "this port has no TLS; use http://" : "this port requires TLS; use https://");
    }
  }
}
