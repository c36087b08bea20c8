package io.flotilla.base.port;

import io.flotilla.base.rpc.CallerMemory;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;

/**
 * Counts an open call and what it has received: a unary request until the call ends, a stream's
 * frame until it is complete. gRPC buffers incomplete messages outside flow control. On the network
 * thread.
 */
final class CallMemory extends ServerStreamTracer {
  static final Factory FACTORY =
      new Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
          return new CallMemory();
        }
      };

  /** The objects of an open call. */
  private static final int CALL_BYTES = 2 << 10;

  /** The parts of a message retain their read buffers, which are about half full. */
  private static final int BUFFER_FACTOR = 2;

  private CallerMemory account = CallerMemory.UNLIMITED;
  private boolean isUnary;
  private long held;
  private long incomplete;

  @Override
  public void serverCallStarted(ServerCallInfo<?, ?> call) {
    account = ConnectionMemory.of(call.getAttributes()).account();
    isUnary = call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
    add(CALL_BYTES);
  }

  @Override
  public void inboundWireSize(long bytes) {
    incomplete += BUFFER_FACTOR * bytes;
    add(BUFFER_FACTOR * bytes);
  }

  @Override
  public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
    add(-incomplete);
    incomplete = 0;
  }

  @Override
  public void inboundUncompressedSize(long bytes) {
    if (isUnary) {
      add(bytes);
    }
  }

  @Override
  public void streamClosed(Status status) {
    add(-held);
    account = CallerMemory.UNLIMITED;
  }

  private void add(long bytes) {
    held += bytes;
    account.add(bytes);
  }
}
