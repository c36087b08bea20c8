package io.flotilla.base.grpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.RpcStream;

/** A stream that failed to open. Any thread. */
final class ClosedStream implements RpcStream {
  static final ClosedStream INSTANCE = new ClosedStream();

  private ClosedStream() {}

  @Override
  public boolean isReady() {
    return false;
  }

  @Override
  public void send(ByteString frame) {}

  @Override
  public void close() {}
}
