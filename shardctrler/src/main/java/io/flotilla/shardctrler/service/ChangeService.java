package io.flotilla.shardctrler.service;

import io.flotilla.base.call.Reply;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.NewGroup;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.CtrlResult.Changed;
import io.flotilla.v1.AbandonRequest;
import io.flotilla.v1.CancelRequest;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.LeaveRequest;
import io.flotilla.v1.PinRequest;

/** Serves the administrative calls that change state. Owned by the loop. */
final class ChangeService {
  private final ControllerLog log;

  ChangeService(ControllerLog log) {
    this.log = log;
  }

  void leave(LeaveRequest leave, Reply<ChangeResponse> reply) {
    change(new CtrlCommand.Leave(leave.getGidsList(), leave.getHold(), leave.getForce()), reply);
  }

  void abandon(AbandonRequest abandon, Reply<ChangeResponse> reply) {
    change(new CtrlCommand.Abandon(abandon.getGid(), abandon.getReason()), reply);
  }

  void cancel(CancelRequest cancel, Reply<ChangeResponse> reply) {
    change(new CtrlCommand.Cancel(cancel.getMove()), reply);
  }

  void pin(PinRequest pin, Reply<ChangeResponse> reply) {
    change(new CtrlCommand.Pin(pin.getShard(), true), reply);
  }

  void unpin(PinRequest pin, Reply<ChangeResponse> reply) {
    change(new CtrlCommand.Pin(pin.getShard(), false), reply);
  }

  /** Proposes {@code command} and responds with the resulting map version. */
  void change(CtrlCommand command, Reply<ChangeResponse> reply) {
    log.change(command, reply::fail, result -> reply.answer(response(result).build()));
  }

  static ChangeResponse.Builder response(CtrlResult result) {
    Changed changed = (Changed) result;
    return ChangeResponse.newBuilder()
        .setVersion(changed.version())
        .addAllWarnings(changed.warnings());
  }

  static CtrlCommand.Join join(JoinRequest request) {
    return new CtrlCommand.Join(
        request.getGroupsList().stream()
            .map(group -> new NewGroup(group.getGid(), group.getNodesList()))
            .toList(),
        request.getHold());
  }
}
