package io.flotilla.bench.simulation.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.check.Check;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.internal.v1.CutRoundRequest;
import io.flotilla.internal.v1.CutRoundRequest.Round;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import io.flotilla.shardkv.service.replica.PausableGroup.Pause;
import java.util.List;
import java.util.function.Consumer;

/**
 * The client port of one life of a node. It passes each round of a cut to the node's interceptor,
 * which may change or delay it, and checks that no writer waits beyond the round's limit.
 */
public final class CutRounds implements RpcServer {
  /** Calls {@code deliver} at most once, now or later. */
  public interface Interceptor {
    void intercept(CutRoundRequest request, Consumer<CutRoundRequest> deliver);
  }

  /** Simulated timers are a little late, each by another amount. */
  private static final long JITTER_NANOS = 500_000;

  private final RpcServer server;
  private final ClusterNode node;
  private int runningLimits;

  CutRounds(RpcServer server, ClusterNode node) {
    this.server = server;
    this.node = node;
  }

  @Override
  public void bind(String method, RpcHandler handler) {
    server.bind(
        method,
        method.equals(InternalApi.Cuts.ROUND.name())
            ? (call, reply) -> intercept(call, reply, handler)
            : handler);
  }

  @Override
  public void bindStream(String method, StreamHandler handler) {
    server.bindStream(method, handler);
  }

  private void intercept(Call call, RpcReply reply, RpcHandler handler) {
    int life = node.process().lives();
    node.cutInterceptor()
        .intercept(
            parse(call),
            request -> {
              if (node.process().isAlive() && node.process().lives() == life) {
                handler.handle(
                    new Call(
                        call.method(),
                        request.toByteString(),
                        call.remainingNanos(),
                        call.caller(),
                        call.access()),
                    reply);
                watchLimit(request);
              }
            });
  }

  /** The check runs on the node's own loop, because a stalled process cannot end a pause. */
  private void watchLimit(CutRoundRequest request) {
    if (request.getRound() == Round.DRAIN || request.getRound() == Round.HOLD) {
      runningLimits++;
      node.execute(() -> node.schedule(request.getLimitNanos() + JITTER_NANOS, this::limitEnded));
    }
  }

  private void limitEnded() {
    if (--runningLimits == 0) {
      for (OpenGroup group : node.state().map(NodeState::groups).orElse(List.of())) {
        Check.that(
            !group.raft().pauses(Pause.DECIDES),
            "cuts: group %s on node%d holds its writers beyond the limit",
            group.raft().id(),
            node.id());
      }
    }
  }

  private static CutRoundRequest parse(Call call) {
    try {
      return CutRoundRequest.parseFrom(call.request());
    } catch (InvalidProtocolBufferException malformed) {
      throw new AssertionError("malformed round", malformed);
    }
  }
}
