package io.flotilla.bench.load;

import com.google.protobuf.MessageLite;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.Method;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Unary calls without retries, round-robin over the servers. Any thread. */
final class UnaryCalls {
  private final Caller caller;
  private final List<String> addresses;
  private final long timeoutNanos;
  private final AtomicInteger next = new AtomicInteger();

  UnaryCalls(Rpc rpc, List<String> addresses, long timeoutNanos) {
    this.caller = Caller.direct(rpc);
    this.addresses = List.copyOf(addresses);
    this.timeoutNanos = timeoutNanos;
  }

  /** Calls the next server and maps its response with {@code meaning}. */
  <Q extends MessageLite, R extends MessageLite, T> CompletableFuture<T> ask(
      Method<Q, R> method, Q request, Function<R, T> meaning) {
    CompletableFuture<T> answered = new CompletableFuture<>();
    String address = addresses.get(Math.floorMod(next.getAndIncrement(), addresses.size()));
    caller.ask(
        address,
        method,
        request,
        timeoutNanos,
        response -> answered.complete(meaning.apply(response)),
        failure -> {
          Code code = failure.isDefinite() ? Code.UNAVAILABLE : Code.UNKNOWN_OUTCOME;
          answered.completeExceptionally(new FlotillaException(code, failure.message()));
        });
    return answered;
  }
}
