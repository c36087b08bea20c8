package io.flotilla.base.tls;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import java.util.function.Consumer;

/** The handlers that secure an accepted connection. TLS must be enabled. Any thread. */
public final class ServerTls {
  private ServerTls() {}

  /** Goes before either handler below. {@code onFailure} gets one line, on the loop. */
  public static ChannelHandler handshake(Consumer<String> onFailure) {
    return new OffloadedHandshake(failure -> onFailure.accept(HandshakeFailure.ofClient(failure)));
  }

  /** gRPC's own handler, which starts {@code grpc} after the handshake. */
  public static ChannelHandler forGrpc(Tls tls, GrpcHttp2ConnectionHandler grpc) {
    return InternalProtocolNegotiators.serverTls(
            TlsContexts.of(tls).server(tls.needsClientCertificate()))
        .newHandler(grpc);
  }

  /**
   * The handler for HTTP/1.1 and other protocols without ALPN. A client certificate is optional.
   */
  public static ChannelHandler forHttp(Tls tls, ByteBufAllocator buffers) {
    return TlsContexts.of(tls).httpServer().newHandler(buffers);
  }
}
