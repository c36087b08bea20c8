package io.flotilla.base.grpc;

import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Keeps the frames of the client's connections out of the application's log.
 *
 * <p>At debug level, Netty logs every frame, with passwords, tokens and values. The client's jar
 * has its own copy of Netty below {@code io.flotilla}, so debugging Flotilla would turn that on.
 * Setting a level would not last, because applications reset and replace them. A filter does, but
 * only java.util.logging has one, so that copy logs there, as its gRPC does.
 */
final class FrameLog {
  /** The JDK would drop a logger that nobody holds, together with its filter. */
  private static final Logger FRAMES =
      Logger.getLogger(NettyChannelBuilder.class.getPackageName() + ".NettyClientHandler");

  private FrameLog() {}

  /** Leaves a Netty alone that the application shares. A server limits its level in its own log. */
  static void close() {
    if (FRAMES.getName().startsWith("io.flotilla.")) {
      FRAMES.setFilter(line -> line.getLevel().intValue() >= Level.INFO.intValue());
      InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }
  }
}
