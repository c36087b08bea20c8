package io.flotilla.base.port;

import io.flotilla.base.tls.ServerTls;
import io.flotilla.base.tls.Tls;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Sets up each accepted connection with its guard, and gRPC's own TLS or plaintext handlers.
 *
 * <p>It uses gRPC's internal negotiator interface. The public one cannot serve both protocols on
 * one port, and shows a connection only after its handshake.
 */
public final class PortNegotiator implements ProtocolNegotiator {
  private final Tls tls;
  private final PortGuard guard;
  private final Optional<PortBudget> budget;

  private PortNegotiator(Tls tls, PortGuard guard, Optional<PortBudget> budget) {
    this.tls = tls;
    this.guard = guard;
    this.budget = budget;
  }

  /** The builder of a node's port. Its calls carry {@link InboundConnection#KEY}. */
  public static NettyServerBuilder server(
      InetSocketAddress address, Tls tls, PortGuard guard, Optional<PortBudget> budget) {
    PortNegotiator negotiator = new PortNegotiator(tls, guard, budget);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address, InternalNettyServerCredentials.create(negotiator))
            .addTransportFilter(negotiator.new Established());
    return budget.isPresent() ? builder.addStreamTracerFactory(CallMemory.FACTORY) : builder;
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of(tls.isEnabled() ? "https" : "http");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ProtocolNegotiationEvent start) {
          negotiate(context, grpc, start);
          context.pipeline().remove(this);
        } else {
          context.fireUserEventTriggered(event);
        }
      }
    };
  }

  @Override
  public void close() {}

  private void negotiate(
      ChannelHandlerContext context,
      GrpcHttp2ConnectionHandler grpc,
      ProtocolNegotiationEvent bare) {
    InboundConnection connection = guard.accept(context.channel(), tls);
    if (!context.channel().isOpen()) {
      return;
    }
    Attributes.Builder attributes = Attributes.newBuilder().set(InboundConnection.KEY, connection);
    budget.ifPresent(
        shared ->
            attributes.set(
                ConnectionMemory.KEY,
                ConnectionMemory.open(shared, context.channel(), connection)));
    ProtocolNegotiationEvent start =
        InternalProtocolNegotiationEvent.withAttributes(bare, attributes.build());
    if (!tls.isEnabled()) {
      startPlaintext(context, grpc, start);
      return;
    }
    ChannelHandler detector =
        new ProtocolDetector() {
          @Override
          protected void detected(ChannelHandlerContext here, boolean isTls) {
            if (isTls) {
              secure(here, connection, ServerTls.forGrpc(tls, grpc));
              here.fireUserEventTriggered(start);
            } else if (tls.isRequired()) {
              connection.reject(Rejection.Reason.PROTOCOL, "plaintext on a TLS port");
            } else {
              startPlaintext(here, grpc, start);
            }
          }
        };
    context.pipeline().addAfter(context.name(), null, detector);
  }

  private static void startPlaintext(
      ChannelHandlerContext context,
      GrpcHttp2ConnectionHandler grpc,
      ProtocolNegotiationEvent start) {
    ChannelHandler plaintext = InternalProtocolNegotiators.serverPlaintext().newHandler(grpc);
    context.pipeline().addAfter(context.name(), null, plaintext);
    context.fireUserEventTriggered(start);
  }

  /** A certificate counts as a login. So does the HTTP/2 preface where plaintext is allowed. */
  private final class Established extends ServerTransportFilter {
    @Override
    public Attributes transportReady(Attributes attributes) {
      InboundConnection connection = Objects.requireNonNull(attributes.get(InboundConnection.KEY));
      SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
      connection.established();
      if (!tls.isRequired() || (session != null && hasCertificate(session))) {
        connection.loggedIn();
      }
      return attributes;
    }
  }

  private static boolean hasCertificate(SSLSession session) {
    try {
      return session.getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException anonymous) {
      return false;
    }
  }
}
