package io.flotilla.base.tls;

import com.google.protobuf.ByteString;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Runs the handshake of the next {@link SslHandler} on the TLS threads, then leaves the pipeline.
 *
 * <p>Netty offloads only the certificate checks, and would compute the key exchange and the
 * signature on the event loop. So this handler withholds the handshake's records from Netty, and
 * has one {@link HandshakeStep} at a time feed them to the engine. Its state belongs to the loop.
 */
final class OffloadedHandshake extends ChannelInboundHandlerAdapter {
  /** Far above a handshake and the first HTTP/2 window that may follow it. */
  private static final int UNREAD_BYTES_MAX = 4 << 20;

  private final Consumer<Throwable> onFailure;
  private ByteString unread = ByteString.EMPTY;
  private boolean isBusy;

  OffloadedHandshake(Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    unread = unread.concat(ByteString.copyFrom(bytes.nioBuffer()));
    bytes.release();
    if (unread.size() > UNREAD_BYTES_MAX) {
      fail(context, new SSLException("too many bytes during the handshake"));
    } else if (!isBusy && context.channel().isActive()) {
      advance(context);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    onFailure.accept(new EOFException());
    abandonStep(context);
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    abandonStep(context);
    context.fireExceptionCaught(cause);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      abandonStep(context);
    }
    context.fireUserEventTriggered(event);
  }

  /** Netty would close the engine, and wait on the loop for the lock that a running step holds. */
  private void abandonStep(ChannelHandlerContext context) {
    if (isBusy) {
      isBusy = false;
      var _ = context.close();
      context.pipeline().remove(SslHandler.class);
    }
  }

  private void advance(ChannelHandlerContext context) {
    if (!HandshakeStep.mayBeTls(unread)) {
      fail(context, new NotSslRecordException("not a TLS record"));
    } else if (HandshakeStep.hasRecord(unread)) {
      isBusy = true;
      SSLEngine engine =
          ReferenceCountUtil.retain(context.pipeline().get(SslHandler.class).engine());
      HandshakeStep step = new HandshakeStep(engine, unread);
      TlsContexts.THREADS.execute(() -> {
        if (context.channel().isActive()) {
          step.run();
        }
        ReferenceCountUtil.release(engine);
        context.executor().execute(() -> finish(context, step));
      });
    }
  }

  private void finish(ChannelHandlerContext context, HandshakeStep step) {
    if (!context.channel().isActive()) {

      return;
    }
    isBusy = false;
    unread = unread.substring(step.consumed());
    var _ = context.writeAndFlush(Unpooled.wrappedBuffer(step.output()));
    if (step.failure().isPresent()) {
      fail(context, step.failure().get());
    } else if (step.isFinished()) {
      handOver(context);
    } else {
      advance(context);
    }
  }

  /** A flush makes Netty ask the engine, and so announce the finished handshake. */
  private void handOver(ChannelHandlerContext context) {
    ChannelHandlerContext netty = context.pipeline().context(SslHandler.class);
    context.pipeline().remove(this);
    try {
      ((SslHandler) netty.handler()).flush(netty);
    } catch (Exception failure) {
      fail(context, failure);
      return;
    }
    context.fireChannelRead(Unpooled.wrappedBuffer(unread.toByteArray()));
    context.fireChannelReadComplete();
  }

  private void fail(ChannelHandlerContext context, Throwable failure) {
    onFailure.accept(failure);
    context.fireExceptionCaught(failure);
    var _ = context.close();
  }
}
