package io.flotilla.base.grpc;

import io.flotilla.base.runtime.Daemons;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The channel to one address. Calls wait briefly for it to connect and then fail as unsent, so that
 * callers can try another node: a frozen process accepts connections but never responds.
 *
 * <p>The channel keeps connecting meanwhile. On a starved processor, connecting and class loading
 * take many seconds, so a restart after each wait would never succeed. The channel is replaced only
 * after several waits have timed out, because the peer may have vanished.
 *
 * <p>Any thread; no lock is held during channel operations.
 */
final class Connection extends Channel {
  static final ScheduledExecutorService TIMER = Daemons.timer("flotilla-connect", 1);

  private final ManagedChannel channel;
  private final ConnectTimeouts timeouts;
  private volatile int waits;

  /** The shared wait of the waiting calls. Its timer starts with the first. */
  private Optional<ConnectWait> waiting = Optional.empty();

  Connection(ManagedChannel channel, ConnectTimeouts timeouts) {
    this.channel = channel;
    this.timeouts = timeouts;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    if (isReady()) {
      return newCall(Context.ROOT, method, options);
    }
    ConnectWait wait = waiting();
    return newCall(wait.context(), method, options.withCallCredentials(wait));
  }

  /** A call is cancelled with its context, so it must not inherit that of another call. */
  private <Q, A> ClientCall<Q, A> newCall(
      Context context, MethodDescriptor<Q, A> method, CallOptions options) {

    Context before = context.attach();
    try {
      return channel.newCall(method, options);
    } finally {
      context.detach(before);
    }
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  /** Whether so many waits have timed out that the channel should be replaced. */
  boolean isStalled() {
    return waits >= timeouts.waits();
  }

  /** Calls under way finish; no others begin. */
  void shutdown() {
    channel.shutdown();
  }

  /** Cancels all calls in flight. */
  void shutdownNow() {
    channel.shutdownNow();
  }

  /** Whether it was shut down, and its last call has ended. */
  boolean isTerminated() {
    return channel.isTerminated();
  }

  /** Blocks until it {@link #isTerminated}, or until that time of {@link System#nanoTime}. */
  void awaitTermination(long endNanos) {
    try {
      var _ = channel.awaitTermination(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  boolean isReady() {
    return channel.getState(false) == ConnectivityState.READY;
  }

  /** One timer for all calls that wait at a time. */
  private synchronized ConnectWait waiting() {
    if (waiting.isEmpty() || waiting.get().hasSent()) {
      ConnectWait opened = new ConnectWait();
      waiting = Optional.of(opened);
      var _ = TIMER.schedule(() -> waited(opened), timeouts.waitNanos(), TimeUnit.NANOSECONDS);
    }
    return waiting.get();
  }

  private void waited(ConnectWait over) {
    boolean isExpired = !isReady() && over.expire();
    synchronized (this) {
      waiting = waiting.filter(current -> current != over);
      waits = isExpired ? waits + 1 : 0;
    }
    if (isExpired) {
      over.cancel();
    }
  }
}
