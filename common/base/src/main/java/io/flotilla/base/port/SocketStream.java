package io.flotilla.base.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.tls.CertificateNames;
import io.flotilla.base.tls.ServerTls;
import io.flotilla.base.tls.Tls;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslCloseCompletionEvent;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An accepted socket as a {@link ByteStream}, behind the guard, the budget and the TLS of its port.
 * The acceptor gets it once its protocol is known and its handshake is over. On the socket's loop.
 */
public final class SocketStream implements ByteStream {
  private static final Logger LOG = LoggerFactory.getLogger(SocketStream.class);

  /** How long a connection that is being closed may take to read its last bytes. */
  private static final long CLOSE_SECONDS_MAX = 30;

  /** The objects around a queued buffer. */
  private static final int WRITE_BYTES = 384;

  private final Channel channel;
  private final InboundConnection connection;
  private final PortBudget.Account account;
  private final Acceptor acceptor;
  private Optional<Listener> listener = Optional.empty();
  private Optional<Origin> origin = Optional.empty();
  private boolean isClosing;

  private SocketStream(
      Channel channel, InboundConnection connection, PortBudget budget, Acceptor acceptor) {
    this.channel = channel;
    this.connection = connection;
    this.acceptor = acceptor;
    this.account =
        budget.open(
            (reason, detail) ->
                channel.eventLoop().execute(() -> connection.reject(reason, detail)));
  }

  /** Takes charge of a new socket, and may close it at once. */
  public static void accept(
      Channel channel, Tls tls, PortGuard guard, PortBudget budget, Acceptor acceptor) {
    InboundConnection connection = guard.accept(channel, tls);
    if (!channel.isOpen()) {
      return;
    }
    if (!tls.isRequired()) {
      // Anybody may use such a port without a login, and a pool's connections are silent at first.
      connection.loggedIn();
    }
    SocketStream stream = new SocketStream(channel, connection, budget, acceptor);
    channel.pipeline().addLast(stream.new Detector(tls), stream.new Events());
  }

  @Override
  public void write(ByteString bytes) {
    if (isClosing || !channel.isActive()) {
      return;
    }
    int size = bytes.size();
    ByteBuf buffer = channel.alloc().ioBuffer(size);
    bytes.copyTo(buffer.internalNioBuffer(0, size));
    ChannelFuture written = channel.writeAndFlush(buffer.writerIndex(size));
    if (!written.isDone()) {
      account.add(size + WRITE_BYTES);
      var unused = written.addListener(done -> account.add(-size - WRITE_BYTES));
    }
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void pause(boolean isPaused) {
    // After the end of the input, Netty has taken the socket out of epoll and fails to add it
    // again.
    if (!((DuplexChannel) channel).isInputShutdown()) {
      channel.config().setAutoRead(!isPaused);
    }
  }

  @Override
  public void close() {
    if (isClosing || !channel.isActive()) {
      return;
    }
    isClosing = true;
    Future<?> deadline =
        channel.eventLoop().schedule(this::abort, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    var unused = channel.closeFuture().addListener(closed -> deadline.cancel(false));
    unused = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public CallerMemory memory() {
    return account;
  }

  @Override
  public Optional<Origin> origin() {
    return origin;
  }

  @Override
  public void loggedIn() {
    connection.loggedIn();
  }

  private void abort() {
    var unused = channel.close();
  }

  private void begin() {
    connection.established();
    listener = Optional.of(acceptor.accept(this));
  }

  private final class Detector extends ProtocolDetector {
    private final Tls tls;

    Detector(Tls tls) {
      this.tls = tls;
    }

    @Override
    protected void detected(ChannelHandlerContext context, boolean isTls) {
      if (isTls && tls.isEnabled()) {
        secure(context, connection, ServerTls.forHttp(tls, context.alloc()));
      } else if (isTls) {
        connection.reject(Rejection.Reason.PROTOCOL, "TLS on a plaintext port");
      } else if (tls.isRequired()) {
        connection.reject(Rejection.Reason.PROTOCOL, "plaintext on a TLS port");
      } else {
        begin();
      }
    }
  }

  private final class Events extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      try {
        if (!isClosing) {
          listener.orElseThrow().onBytes(bytes.nioBuffer());
        }
      } finally {
        bytes.release();
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      if (channel.isWritable()) {
        // A write can cause this event, and a method of the stream must not call back.
        channel.eventLoop().execute(this::writable);
      }
    }

    private void writable() {
      if (channel.isWritable()) {
        listener.ifPresent(Listener::onWritable);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
        String name =
            CertificateNames.of(channel.pipeline().get(SslHandler.class).engine().getSession());
        String address = connection.from().getHostString() + ":" + connection.from().getPort();
        origin = Optional.of(new Origin(address, name, ""));
        begin();
      } else if (event instanceof ChannelInputShutdownEvent
          || (event instanceof SslCloseCompletionEvent notice && notice.isSuccess())) {
        listener.ifPresentOrElse(Listener::onEnd, SocketStream.this::close);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      account.ended();
      listener.ifPresent(Listener::onClosed);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (!(cause instanceof IOException
          || cause instanceof UncheckedIOException
          || cause instanceof DecoderException)) {
        LOG.error("closing the connection of {}", connection.from(), cause);
      }
      abort();
    }
  }
}
