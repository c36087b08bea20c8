package io.flotilla.deploy.ctl.maintenance;

import io.flotilla.base.call.Caller;
import io.flotilla.base.call.InternalApi.Stops;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.deploy.command.Await;
import io.flotilla.internal.v1.DescribeNodeRequest;
import io.flotilla.internal.v1.DescribeNodeResponse;
import io.flotilla.internal.v1.ReserveStopRequest;
import io.flotilla.internal.v1.ReserveStopResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Calls the Stops service of single nodes. */
public record StopCalls(Rpc rpc, Duration timeout) {

  Caller.Result<ReserveStopResponse> reserve(String address, long holder) {
    return ask(address, ReserveStopRequest.newBuilder().setHolder(holder));
  }

  /** The holder 0 cancels the reservation of anyone. */
  Caller.Result<ReserveStopResponse> cancel(String address, long holder) {
    return ask(address, ReserveStopRequest.newBuilder().setHolder(holder).setCancel(true));
  }

  public CompletableFuture<Caller.Result<DescribeNodeResponse>> describe(String address) {
    return caller()
        .ask(address, Stops.DESCRIBE, DescribeNodeRequest.getDefaultInstance(), timeout.toNanos());
  }

  private Caller.Result<ReserveStopResponse> ask(
      String address, ReserveStopRequest.Builder request) {
    return Await.end(caller().ask(address, Stops.RESERVE, request.build(), timeout.toNanos()));
  }

  private Caller caller() {
    return Caller.direct(rpc).whenConnected();
  }
}
