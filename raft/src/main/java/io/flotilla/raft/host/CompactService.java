package io.flotilla.raft.host;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.internal.v1.CompactRequest;
import io.flotilla.internal.v1.CompactResponse;

/**
 * Frees space when an operator asks for it. The caller polls, so that it notices a node that stops
 * during a long run. Owned by the loop.
 */
public final class CompactService {
  public static final String METHOD = "flotilla.internal.v1.Node/Compact";

  private static final int PENDING_MAX = 64;

  private final SpaceKeeper keeper;
  private final long life;
  private int pending;
  private String failure = "";

  private CompactService(SpaceKeeper keeper, long life) {
    this.keeper = keeper;
    this.life = life;
  }

  /** {@code life} must differ after each start of the node. */
  static void bind(Seams seams, SpaceKeeper keeper, long life) {
    new LoopServer(seams.loop(), seams.server())
        .bind(METHOD, new CompactService(keeper, life)::serve);
  }

  private void serve(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    if (CompactRequest.parseFrom(call.request()).getStart()) {
      if (pending == PENDING_MAX) {
        reply.fail(new RpcFailure(RpcFailure.Code.BUSY, "too many compactions are waiting"));
        return;
      }
      pending++;
      keeper.request(
          result -> {
            pending--;
            failure = result.map(cause -> String.valueOf(cause.getMessage())).orElse("");
          });
    }
    reply.answer(
        CompactResponse.newBuilder()
            .setLife(life)
            .setRunning(pending > 0)
            .setFailure(pending > 0 ? "" : failure)
            .build()
            .toByteString());
  }
}
