package io.flotilla.shardctrler.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.shardctrler.state.CtrlCommand;
import io.flotilla.shardctrler.state.CtrlCommand.NewGroup;
import io.flotilla.shardctrler.state.CtrlResult.Changed;
import io.flotilla.v1.AbandonRequest;
import io.flotilla.v1.CancelRequest;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.LeaveRequest;
import io.flotilla.v1.PinRequest;

/** Serves the administrative calls that change state. Owned by the loop. */
final class Changes {
  private final ControllerLog log;

  Changes(ControllerLog log) {
    this.log = log;
  }

  /** Serves {@code call} if it is one of them; false if not. */
  boolean serve(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    ByteString bytes = call.request();
    switch (call.method()) {
      case Methods.LEAVE -> {
        LeaveRequest leave = LeaveRequest.parseFrom(bytes);
        change(
            new CtrlCommand.Leave(leave.getGidsList(), leave.getHold(), leave.getForce()), reply);
      }
      case Methods.ABANDON -> {
        AbandonRequest abandon = AbandonRequest.parseFrom(bytes);
        change(new CtrlCommand.Abandon(abandon.getGid(), abandon.getReason()), reply);
      }
      case Methods.CANCEL ->
          change(new CtrlCommand.Cancel(CancelRequest.parseFrom(bytes).getMove()), reply);
      case Methods.PIN ->
          change(new CtrlCommand.Pin(PinRequest.parseFrom(bytes).getShard(), true), reply);
      case Methods.UNPIN ->
          change(new CtrlCommand.Pin(PinRequest.parseFrom(bytes).getShard(), false), reply);

      default -> {
        return false;
      }
    }
    return true;
  }

  /** Proposes {@code command} and responds with the resulting map version. */
  void change(CtrlCommand command, RpcReply reply) {
    log.change(
        command,
        reply,
        result -> {
          Changed changed = (Changed) result;
          reply.answer(
              ChangeResponse.newBuilder()
                  .setVersion(changed.version())
                  .addAllWarnings(changed.warnings())
                  .build()
                  .toByteString());
        });
  }

  static CtrlCommand.Join join(JoinRequest request) {
    return new CtrlCommand.Join(
        request.getGroupsList().stream()
            .map(group -> new NewGroup(group.getGid(), group.getNodesList()))
            .toList(),
        request.getHold());
  }
}
