package io.flotilla.base.tls;

import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies an enabled {@link Tls} to gRPC. Any thread. */
public final class GrpcTls {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcTls.class);

  private GrpcTls() {}

  /** Makes a channel use TLS. Set this way, gRPC verifies certificates on its offload executor. */
  public static void secure(NettyChannelBuilder channel, Tls tls) {
    channel.useTransportSecurity().sslContext(TlsContexts.of(tls).client());
  }

  /** The builder of a node's port. */
  public static NettyServerBuilder server(InetSocketAddress address, Tls tls) {
    return NettyServerBuilder.forAddress(
        address, InternalNettyServerCredentials.create(new PortNegotiator(tls)));
  }

  /** Logs a node's failed handshake. A client reports the reason to its caller instead. */
  public static void logFailure(Tls tls, String address, String reason) {
    if (TlsContexts.of(tls).isOfNode()) {
      LOG.warn("no TLS connection to {}: {}", address, reason);
    }
  }
}
