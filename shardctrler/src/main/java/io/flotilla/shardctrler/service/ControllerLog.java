package io.flotilla.shardctrler.service;

import io.flotilla.base.rpc.Reply;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.ProposeResult;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.ReadResult;
import io.flotilla.shardctrler.move.Decisions;
import io.flotilla.shardctrler.state.CommandCodec;
import io.flotilla.shardctrler.state.CtrlCommand;
import io.flotilla.shardctrler.state.CtrlResult;
import java.util.function.Consumer;

/** The controller's group as its service and its driver use it. Owned by the loop. */
final class ControllerLog implements Decisions {
  private static final String NOT_LEADER = "this node does not lead the controller";

  private final EventLoop loop;
  private final RaftGroup<CtrlResult> group;

  ControllerLog(EventLoop loop, RaftGroup<CtrlResult> group) {
    this.loop = loop;
    this.group = group;
  }

  boolean leads() {
    return group.status().isLeader();
  }

  int leader() {
    return group.status().leader();
  }

  /** Whether this controller replica is a voter in the local membership. */
  boolean hasVoter(int replica) {
    return group.status().membership().isVoter(replica);
  }

  @Override
  public void propose(CtrlCommand command, Consumer<Boolean> onOver) {
    // A refusal is synchronous. Defer the callback, so that the proposer is not re-entered.
    group.propose(
        CommandCodec.encode(command),
        result -> loop.execute(() -> onOver.accept(result instanceof ProposeResult.Applied)));
  }

  /** Proposes a caller's command; {@code then} turns the result into the response. */
  void change(CtrlCommand command, Consumer<RpcFailure> onFailure, Consumer<CtrlResult> then) {
    group.propose(
        CommandCodec.encode(command),
        outcome -> {
          if (outcome instanceof ProposeResult.Applied<CtrlResult> applied) {
            if (applied.result() instanceof CtrlResult.Refused refused) {
              onFailure.accept(Failures.invalid(refused.reason()));
            } else {
              then.accept(applied.result());
            }
          } else if (outcome instanceof ProposeResult.NotLeader) {
            onFailure.accept(Failures.unavailable(NOT_LEADER));
          } else if (outcome instanceof ProposeResult.Busy) {
            onFailure.accept(Failures.busy("the controller is overloaded"));
          } else {
            onFailure.accept(Failures.unknown("the controller lost its leader during the call"));
          }
        });
  }

  /** Runs {@code read} after a read index, so that it is linearizable. */
  void read(Reply<?> reply, Runnable read) {
    group.readIndex(
        result -> {
          if (result instanceof ReadResult.Ready) {
            read.run();
          } else if (result instanceof ReadResult.NotLeader) {
            reply.fail(Failures.unavailable(NOT_LEADER));
          } else {
            reply.fail(Failures.busy("the controller has too many reads waiting"));
          }
        });
  }
}
