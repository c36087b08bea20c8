package io.flotilla.base.grpc;

import io.grpc.CallCredentials;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.Executor;

/**
 * One wait for a connection, shared by the calls that begin during it. Either they are sent, or the
 * wait expires and cancels them, never both. Any thread.
 *
 * <p>The channel's state cannot decide this, because gRPC sends waiting calls before it reports
 * READY. Call credentials can: gRPC consults them after it has a connection and before it sends.
 */
final class ConnectWait extends CallCredentials {
  private final Context.CancellableContext context = Context.ROOT.withCancellation();
  private boolean hasSent;
  private boolean isExpired;

  /** The context in which waiting calls must be created. */
  Context context() {
    return context;
  }

  /** Bars the calls from being sent, unless one was. If true, {@link #cancel} must follow. */
  synchronized boolean expire() {
    isExpired = !hasSent;
    return isExpired;
  }

  synchronized boolean hasSent() {
    return hasSent;
  }

  void cancel() {
    context.cancel(null);
  }

  @Override
  public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
    if (send()) {
      applier.apply(new Metadata());
    } else {
      applier.fail(Status.CANCELLED);
    }
  }

  private synchronized boolean send() {
    hasSent = !isExpired;
    return hasSent;
  }
}
