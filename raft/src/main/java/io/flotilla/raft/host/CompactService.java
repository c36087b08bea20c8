package io.flotilla.raft.host;

import io.flotilla.base.call.InternalApi;
import io.flotilla.base.call.LoopServer;
import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.internal.v1.CompactRequest;
import io.flotilla.internal.v1.CompactResponse;
import io.flotilla.raft.space.SpaceReclaimer;

/**
 * Frees space when an operator asks for it. The caller polls, so that it notices a node that stops
 * during a long run. Owned by the loop.
 */
public final class CompactService {
  /** The name of the call that it serves. */
  public static final String METHOD = InternalApi.Node.COMPACT.name();

  private static final int PENDING_MAX = 64;

  private final SpaceReclaimer reclaimer;
  private final long life;
  private int pending;
  private String failure = "";

  private CompactService(SpaceReclaimer reclaimer, long life) {
    this.reclaimer = reclaimer;
    this.life = life;
  }

  /** {@code life} must differ after each start of the node. */
  static void bind(Seams seams, SpaceReclaimer reclaimer, long life) {
    new LoopServer(seams.loop(), seams.server())
        .bind(InternalApi.Node.COMPACT, new CompactService(reclaimer, life)::serve);
  }

  private void serve(CompactRequest request, Reply<CompactResponse> reply) {
    if (request.getStart()) {
      if (pending == PENDING_MAX) {
        reply.fail(RpcFailure.Code.BUSY, "too many compactions are waiting");
        return;
      }
      pending++;
      reclaimer.request(result -> {
        pending--;
        failure = result.map(cause -> String.valueOf(cause.getMessage())).orElse("");
      });
    }
    reply.answer(
        CompactResponse.newBuilder()
            .setLife(life)
            .setRunning(pending > 0)
            .setFailure(pending > 0 ? "" : failure)
            .build());
  }
}
