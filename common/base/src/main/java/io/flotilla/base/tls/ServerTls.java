package io.flotilla.base.tls;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.util.function.Consumer;

/** The handlers that secure an accepted connection. TLS must be enabled. Any thread. */
public final class ServerTls {
  private ServerTls() {}

  /** Goes before either handler below. {@code onFailure} gets one line, on the loop. */
  public static ChannelHandler handshake(Consumer<String> onFailure) {
    return new OffloadedHandshake(failure -> onFailure.accept(HandshakeFailure.ofClient(failure)));
  }

  /** The handler for a port of gRPC, which offers HTTP/2 by ALPN. */
  public static SslHandler forGrpc(Tls tls, ByteBufAllocator buffers) {
    return TlsContexts.of(tls).server(tls.needsClientCertificate()).newHandler(buffers);
  }

  /**
   * The handler for HTTP/1.1 and other protocols without ALPN. A client certificate is optional.
   */
  public static SslHandler forHttp(Tls tls, ByteBufAllocator buffers) {
    return TlsContexts.of(tls).httpServer().newHandler(buffers);
  }
}
