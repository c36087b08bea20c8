package io.flotilla.base.grpc;

import io.flotilla.base.rpc.SlowTransferDetector;
import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Records whether a call ever reached a live connection, and follows the bytes of its answers.
 *
 * <p>gRPC creates the stream only on a ready transport, so a call that failed earlier never left
 * the process. Any other call may have been received, however it failed.
 */
final class SendTracer extends ClientStreamTracer.Factory {
  private final SlowTransferDetector answers;
  private volatile boolean sent;

  SendTracer(SlowTransferDetector answers) {
    this.answers = answers;
  }

  boolean isSent() {
    return sent;
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void streamCreated(Attributes transportAttributes, Metadata sentHeaders) {
        sent = true;
      }

      @Override
      public void inboundWireSize(long bytes) {
        answers.moved(System.nanoTime());
      }

      @Override
      public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
        answers.ended(System.nanoTime());
      }
    };
  }
}
