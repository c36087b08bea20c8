package io.flotilla.client.core;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Lease;
import io.flotilla.client.call.Calls;
import io.flotilla.client.call.PendingCall;
import io.flotilla.client.request.ExpiryRequests;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Revokes the leases of a client that is closing, so that others need not wait for their TTL. Owned
 * by the loop.
 */
final class RevokesOnClose {
  /** A cluster that does not answer must not hold up the end of the application for long. */
  private static final long DEADLINE_NANOS = 3_000_000_000L;

  private RevokesOnClose() {}

  /** The result never fails, and its stages run in a task of the loop. */
  static CompletableFuture<Void> send(EventLoop loop, Calls calls, List<Lease> leases) {
    List<CompletableFuture<Void>> sent = new ArrayList<>();
    for (Lease lease : leases) {
      sent.add(send(loop, calls, lease, ExpiryRequests.revoke(lease)));
      // The key of a lock outlasts its lease at a demotion.
      LockKeys.ofLease(lease.key(), lease.id())
          .ifPresent(key -> sent.add(send(loop, calls, lease, Requests.delete(key))));
    }
    return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
  }

  private static CompletableFuture<Void> send(
      EventLoop loop, Calls calls, Lease lease, Operation.Builder request) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    calls.submitEvenIfClosing(
        new PendingCall(
            request,
            /* isMutation= */ true,
            KeySlot.slot(lease.key()),
            loop.nanoTime() + DEADLINE_NANOS,
            new AnyEnd(loop, ended)));
    return ended;
  }

  /** It takes a task of its own, because the stages close the stream that brings the answer. */
  private record AnyEnd(EventLoop loop, CompletableFuture<Void> ended)
      implements PendingCall.Completion {
    @Override
    public void answered(Outcome outcome) {
      loop.execute(() -> ended.complete(null));
    }

    @Override
    public void failed(FlotillaException failure) {
      loop.execute(() -> ended.complete(null));
    }
  }
}
