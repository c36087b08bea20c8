package io.flotilla.deploy.ctl.maintenance;

import io.flotilla.base.call.Caller;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.view.Table;
import io.flotilla.internal.v1.CompactRequest;
import io.flotilla.internal.v1.CompactResponse;
import io.flotilla.v1.NodeMessage;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** One node's part of {@code ctl compact}. Read it only while no call is open. */
final class NodeCompaction {
  private final NodeMessage node;
  private State state = State.NEW;
  private String why = "";
  private long life;

  private enum State {
    NEW,
    STARTED,
    DONE,
    FAILED,
    UNKNOWN
  }

  NodeCompaction(NodeMessage node) {
    this.node = node;
  }

  /** The first call starts the work, and later ones ask how it goes. */
  CompletableFuture<Void> ask(Rpc rpc, Duration timeout) {
    CompactRequest request = CompactRequest.newBuilder().setStart(state == State.NEW).build();
    return Caller.direct(rpc)
        .whenConnected()
        .ask(node.getClient(), InternalApi.Node.COMPACT, request, timeout.toNanos())
        .thenAccept(answer -> {
          answer.response().ifPresent(this::answered);
          answer.failure().ifPresent(this::failed);
        });
  }

  boolean isRunning() {
    return state == State.STARTED;
  }

  boolean hasFailed() {
    return state == State.FAILED;
  }

  boolean isTroubled() {
    return !why.isEmpty();
  }

  String trouble() {
    return "node " + node.getNode() + " " + why;
  }

  void addTo(Table table) {
    table.row(node.getNode(), node.getClient(), state.name().toLowerCase(Locale.ROOT), why);
  }

  void answered(CompactResponse response) {
    if (state != State.NEW && response.getLife() != life) {
      end(State.UNKNOWN, "has restarted meanwhile");
    } else if (response.getRunning()) {
      state = State.STARTED;
      life = response.getLife();
    } else if (response.getFailure().isEmpty()) {
      state = State.DONE;
    } else {
      end(State.FAILED, "could not finish: " + response.getFailure());
    }
  }

  void failed(RpcFailure failure) {
    if (failure.isDenial()) {
      throw FlotillaException.denied(failure);
    }
    end(State.UNKNOWN, "is not available (" + failure.message() + ")");
  }

  private void end(State last, String reason) {
    state = last;
    why = reason;
  }
}
