package io.flotilla.shardkv.node;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.raft.host.Seams;
import java.util.List;
import java.util.function.Consumer;

/** Sends requests to the controller, rotating through its nodes on failure. Owned by the loop. */
final class ControllerCalls {
  private static final long ASK_NANOS_MIN = 1_000_000_000L;
  private static final long ASK_NANOS_MAX = 16_000_000_000L;

  private final Seams seams;
  private final List<String> controllers;
  private int turn;

  /** Doubles when a deadline is exceeded: on slow disks every commit can take longer than it. */
  private long askNanos = ASK_NANOS_MIN;

  ControllerCalls(Seams seams, List<String> controllers) {
    this.seams = seams;
    this.controllers = List.copyOf(controllers);
  }

  /** Sends one request. After a failure, the next request goes to another node. */
  void ask(
      String method,
      ByteString request,
      Consumer<ByteString> then,
      Consumer<RpcFailure> otherwise) {
    String address = controllers.get(Math.floorMod(turn, controllers.size()));
    long askedNanos = seams.loop().nanoTime();
    seams
        .rpc()
        .ask(
            address,
            method,
            request,
            askNanos,
            Replies.onLoop(
                seams.loop(),
                response -> {
                  askNanos = ASK_NANOS_MIN;
                  then.accept(response);
                },
                failure -> {
                  failedAfter(seams.loop().nanoTime() - askedNanos);
                  otherwise.accept(failure);
                }));
  }

  private void failedAfter(long nanos) {
    turn++;
    askNanos = Math.min(Math.max(askNanos, 2 * nanos), ASK_NANOS_MAX);
  }
}
