package io.flotilla.base.grpc;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Records whether a call ever reached a live connection.
 *
 * <p>gRPC creates the stream only on a ready transport, so a call that failed earlier never left
 * the process. Any other call may have been received, however it failed.
 */
final class SentMark extends ClientStreamTracer.Factory {
  private volatile boolean sent;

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
    };
  }
}
