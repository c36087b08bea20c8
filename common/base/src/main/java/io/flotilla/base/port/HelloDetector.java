package io.flotilla.base.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.frames.FramedServer;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Holds the first bytes of a connection until they show whether the caller asks for frames or
 * speaks gRPC. Then it leaves the pipeline, and passes all of them on.
 */
abstract class HelloDetector extends ByteToMessageDecoder {
  /** Adds the protocol's handlers after {@code context}. */
  abstract void detected(ChannelHandlerContext context, boolean isFramed);

  @Override
  protected final void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
    int length = Math.min(bytes.readableBytes(), FramedServer.HELLO.size());
    boolean matches =
        FramedServer.HELLO.startsWith(
            ByteString.copyFrom(bytes.nioBuffer(bytes.readerIndex(), length)));
    if (!matches || length == FramedServer.HELLO.size()) {
      detected(context, matches);
      context.pipeline().remove(this);
    }
  }

  @Override
  protected final void decodeLast(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {}
}
