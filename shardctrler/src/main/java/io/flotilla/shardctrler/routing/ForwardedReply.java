package io.flotilla.shardctrler.routing;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.internal.v1.ControllerAnswer;
import java.util.function.Supplier;

/** Wraps the leader's response or failure, so that the forwarding node can reproduce it exactly. */
final class ForwardedReply implements RpcReply {
  private final Reply<ControllerAnswer> reply;
  private final ControllerBackend backend;
  private final Supplier<String> leader;

  /**
   * @param leader supplies the client address of the controller's leader, if known
   */
  ForwardedReply(
      Reply<ControllerAnswer> reply, ControllerBackend backend, Supplier<String> leader) {
    this.reply = reply;
    this.backend = backend;
    this.leader = leader;
  }

  @Override
  public void answer(ByteString response) {
    send(ControllerAnswer.newBuilder().setAnswer(response));
  }

  @Override
  public void fail(RpcFailure failure) {
    switch (failure.code()) {
      case INVALID_ARGUMENT, UNIMPLEMENTED, UNAUTHENTICATED, PERMISSION_DENIED ->
          send(ControllerAnswer.newBuilder().setInvalid(failure.message()));
      case BUSY, NO_SPACE -> send(ControllerAnswer.newBuilder().setBusy(failure.message()));
      case UNSENT, UNAVAILABLE -> {
        if (backend.leads()) {
          send(ControllerAnswer.newBuilder().setUnavailable(failure.message()));
        } else {
          elsewhere();
        }
      }
      case NO_ANSWER,
          UNKNOWN_OUTCOME,
          SESSION_EXPIRED,
          LEASE_EXPIRED,
          TOO_OLD,
          FUTURE_VERSION,
          RESERVED ->
          send(ControllerAnswer.newBuilder().setUnknown(failure.message()));
    }
  }

  /** Nothing was done here; the leader may be somewhere else. */
  void elsewhere() {
    send(
        ControllerAnswer.newBuilder()
            .setElsewhere(ControllerAnswer.Elsewhere.newBuilder().setAddress(leader.get())));
  }

  private void send(ControllerAnswer.Builder answer) {
    reply.answer(answer.build());
  }
}
