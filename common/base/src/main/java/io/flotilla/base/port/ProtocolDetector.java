package io.flotilla.base.port;

import io.flotilla.base.tls.ServerTls;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;

/** Waits for the first byte of a connection, which shows its protocol. Then leaves the pipeline. */
public abstract class ProtocolDetector extends ChannelInboundHandlerAdapter {
  /** The first byte of a TLS connection. HTTP starts with a letter. */
  private static final byte HANDSHAKE_RECORD = 22;

  /** Adds the protocol's handlers after {@code context}, or closes the connection. */
  protected abstract void detected(ChannelHandlerContext context, boolean isTls);

  /** Adds {@code tls}, with its handshake off the loop. */
  protected static void secure(
      ChannelHandlerContext context, InboundConnection connection, ChannelHandler tls) {
    ChannelHandler handshake =
        ServerTls.handshake(detail -> connection.report(Rejection.Reason.HANDSHAKE, detail));
    context
        .pipeline()
        .addAfter(context.name(), null, tls)
        .addAfter(context.name(), null, handshake);
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    detected(context, bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD);
    if (context.channel().isActive()) {
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    } else {
      bytes.release();
    }
  }
}
