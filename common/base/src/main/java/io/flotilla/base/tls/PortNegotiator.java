package io.flotilla.base.tls;

import io.grpc.ServerCredentials;
import io.grpc.internal.FixedObjectPool;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.util.List;
import java.util.Optional;

/**
 * Sets up each accepted connection with gRPC's own TLS or plaintext handlers.
 *
 * <p>It uses gRPC's internal negotiator interface. The public one cannot serve both protocols on
 * one port, and verifies certificates on the server's executor, which here is the event loop.
 */
final class PortNegotiator implements ProtocolNegotiator {
  /** The first byte of a TLS connection. Plaintext HTTP/2 starts with "PRI". */
  private static final byte HANDSHAKE_RECORD = 22;

  private final Tls tls;

  PortNegotiator(Tls tls) {
    this.tls = tls;
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of("https");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return tls.isRequired() ? encrypted().newHandler(grpc) : new Detector(grpc);
  }

  @Override
  public void close() {}

  private ProtocolNegotiator encrypted() {
    ServerCredentials credentials =
        NettySslContextServerCredentials.create(
            TlsContexts.of(tls).server(tls.needsClientCertificate()));
    return InternalNettyServerCredentials.toNegotiator(credentials)
        .newNegotiator(new FixedObjectPool<>(TlsContexts.THREADS));
  }

  /** Delays the negotiation until the first byte shows the protocol, then leaves the pipeline. */
  private final class Detector extends ByteToMessageDecoder {
    private final GrpcHttp2ConnectionHandler grpc;
    private Optional<ProtocolNegotiationEvent> start = Optional.empty();

    Detector(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof ProtocolNegotiationEvent negotiation) {
        start = Optional.of(negotiation);
      } else {
        super.userEventTriggered(context, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      ProtocolNegotiator chosen =
          in.getByte(in.readerIndex()) == HANDSHAKE_RECORD
              ? encrypted()
              : InternalProtocolNegotiators.serverPlaintext();
      context.pipeline().addAfter(context.name(), null, chosen.newHandler(grpc));
      context.fireUserEventTriggered(start.orElseThrow());
      context.pipeline().remove(this);
    }
  }
}
