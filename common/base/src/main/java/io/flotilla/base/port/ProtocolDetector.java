package io.flotilla.base.port;

import io.flotilla.base.tls.ServerTls;
import io.flotilla.base.tls.Tls;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.util.function.BiFunction;

/**
 * Waits for the first byte of a connection, which shows whether it has TLS. Then it secures the
 * connection, passes it or refuses it, as the port demands, and leaves the pipeline.
 */
public class ProtocolDetector extends ChannelInboundHandlerAdapter {
  /** The first byte of a TLS connection. The other protocols start with a printable one. */
  private static final byte HANDSHAKE_RECORD = 22;

  private final InboundConnection connection;
  private final Tls tls;
  private final BiFunction<Tls, ByteBufAllocator, SslHandler> engines;
  private final Runnable onReady;

  /**
   * @param engines a method of {@link ServerTls}
   * @param onReady runs before the first byte of the application is passed on
   */
  public ProtocolDetector(
      InboundConnection connection,
      Tls tls,
      BiFunction<Tls, ByteBufAllocator, SslHandler> engines,
      Runnable onReady) {
    this.connection = connection;
    this.tls = tls;
    this.engines = engines;
    this.onReady = onReady;
  }

  /** Closes a connection that has TLS on a port without it, or the reverse. */
  protected void refuse(ChannelHandlerContext context, boolean hasTls) {
    var _ = context.close();
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    boolean hasTls = bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD;
    if (hasTls ? !tls.isEnabled() : tls.isRequired()) {
      connection.report(
          Rejection.Reason.PROTOCOL,
          hasTls ? "TLS on a plaintext port" : "plaintext on a TLS port");
      refuse(context, hasTls);
    } else if (hasTls) {
      secure(context);
    } else {
      onReady.run();
    }
    if (context.channel().isActive()) {
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    } else {
      bytes.release();
    }
  }

  private void secure(ChannelHandlerContext context) {
    SslHandler secured = engines.apply(tls, context.alloc());
    ChannelHandler offloaded =
        ServerTls.handshake(detail -> connection.report(Rejection.Reason.HANDSHAKE, detail));
    context
        .pipeline()
        .addAfter(context.name(), null, secured)
        .addAfter(context.name(), null, offloaded);
    var _ =
        secured
            .handshakeFuture()
            .addListener(handshake -> {
              if (handshake.isSuccess()) {
                onReady.run();
              }
            });
  }
}
