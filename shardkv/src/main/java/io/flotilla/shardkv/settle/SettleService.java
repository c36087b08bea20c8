package io.flotilla.shardkv.settle;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.internal.v1.SettleRequest;
import io.flotilla.internal.v1.SettleResponse;
import io.flotilla.raft.ProposeResult;
import io.flotilla.shardkv.rules.KvCommand;
import io.flotilla.shardkv.rules.KvResult;
import io.flotilla.shardkv.rules.txn.TransactionReader;
import io.flotilla.shardkv.rules.txn.Verdict;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import java.util.Optional;
import java.util.function.Consumer;

/** Proposes steps to the groups that this node leads. Owned by the loop. */
final class SettleService {
  static final String METHOD = "flotilla.internal.v1.Transactions/Settle";

  private final Operations operations;

  SettleService(Operations operations) {
    this.operations = operations;
  }

  void serve(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    SettleRequest request = SettleRequest.parseFrom(call.request());
    KvCommand.Settle settle =
        TransactionReader.settle(request.getSteps())
            .orElseThrow(() -> new InvalidProtocolBufferException("malformed steps"));
    propose(request.getGid(), settle, response -> reply.answer(response.toByteString()));
  }

  void propose(int gid, KvCommand.Settle settle, Consumer<SettleResponse> then) {
    Optional<OpenGroup> group = operations.group(gid);
    if (group.isEmpty() || operations.level() < FeatureLevel.THIRD) {
      then.accept(SettleResponse.getDefaultInstance());
    } else {
      operations
          .locks()
          .settle(group.get(), settle, result -> then.accept(response(group.get(), result)));
    }
  }

  private static SettleResponse response(OpenGroup group, ProposeResult<KvResult> result) {
    SettleResponse.Builder response =
        SettleResponse.newBuilder().setLeader(group.raft().status().leader());
    if (result instanceof ProposeResult.Applied<KvResult> applied
        && applied.result() instanceof KvResult.Settled settled) {
      for (Optional<Verdict> verdict : settled.replies()) {
        SettleResponse.Reply.Builder reply = SettleResponse.Reply.newBuilder();
        verdict.ifPresent(
            given ->
                reply.setServed(true).setBranch(given.branch().code()).setTicket(given.ticket()));
        response.addReplies(reply);
      }
    }
    return response.build();
  }
}
