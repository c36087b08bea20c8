package io.flotilla.shardkv.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.Leaders;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Refusal;
import java.util.Optional;

/**
 * The entry point for client calls: batched streams for groups led by this node, and unary calls
 * for any key, which are forwarded one hop if another node leads. Owned by the loop.
 *
 * <p>A forwarded call is sent at most once. Without a response it may have been executed, so the
 * caller gets an unknown outcome and never a refusal.
 */
public final class KvService {
  private static final String SERVICE = "flotilla.v1.Kv/";
  static final String EXECUTE = "flotilla.internal.v1.Kv/Execute";

  private final EventLoop loop;
  private final Rpc rpc;
  private final Operations operations;
  private final FlotillaClient scans;
  private final Leaders leaders = new Leaders();

  /**
   * @param scans merges plain scans over the cluster, and coordinates plain transactions
   */
  public KvService(EventLoop loop, Rpc rpc, Operations operations, FlotillaClient scans) {
    this.loop = loop;
    this.rpc = rpc;
    this.operations = operations;
    this.scans = scans;
  }

  /** Binds every method of the service except OpenSession. */
  public void bind(RpcServer server) {
    Forwarding forwarding = new Forwarding(loop, rpc, operations);
    server.bindStream(
        SERVICE + "Batch",
        stream -> new BatchConnection(stream, loop, forwarding, operations.stats()));
    bindUnary(server, "Get", Operation.RequestCase.GET);
    bindUnary(server, "Put", Operation.RequestCase.PUT);
    bindUnary(server, "PutWith", Operation.RequestCase.PUT_WITH);
    bindUnary(server, "Touch", Operation.RequestCase.TOUCH);
    bindUnary(server, "Lease", Operation.RequestCase.LEASE);
    bindUnary(server, "Append", Operation.RequestCase.APPEND);
    bindUnary(server, "Delete", Operation.RequestCase.DELETE);
    bindUnary(server, "DeleteIfVersion", Operation.RequestCase.DELETE_IF_VERSION);
    bindUnary(server, "Increment", Operation.RequestCase.INCREMENT);
    bindUnary(server, "CompareAndSet", Operation.RequestCase.COMPARE_AND_SET);
    bindUnary(server, "PutIfVersion", Operation.RequestCase.PUT_IF_VERSION);
    new PlainScan(loop, scans).bind(server);
    new PlainTransact(loop, scans, operations).bind(server);
    server.bind(EXECUTE, (call, reply) -> loop.execute(() -> executeForwarded(call, reply)));
  }

  private void bindUnary(RpcServer server, String name, Operation.RequestCase method) {
    server.bind(SERVICE + name, (call, reply) -> loop.execute(() -> unary(method, call, reply)));
  }

  private void unary(Operation.RequestCase method, Call call, RpcReply reply) {
    Optional<ShardMap> map = operations.map();
    if (map.isEmpty()) {
      refuse(Refusals.unavailable("this node has no map yet"), reply);
      return;
    }
    try {
      Operation.Builder operation = UnaryCalls.parse(method, call.request());
      int shard = map.get().shardOf(Intake.keyOf(operation.buildPartial()));
      operation
          .setShard(shard)
          .setShardCount(map.get().shardCount())
          .setGroup(map.get().shard(shard).owner())
          .setEpoch(map.get().shard(shard).epoch())
          .setRemainingNanos(call.remainingNanos());
      Optional<String> problem = Intake.problemOf(operation.build(), map.get().shardCount());
      if (problem.isPresent()) {
        refuse(Refusals.invalid(problem.get()), reply);
      } else {
        route(operation.build(), map.get(), call.remainingNanos(), reply);
      }
    } catch (InvalidProtocolBufferException malformed) {
      refuse(Refusals.invalid("malformed request"), reply);
    }
  }

  private void route(Operation operation, ShardMap map, long remainingNanos, RpcReply reply) {
    Optional<OpenGroup> here = operations.group(operation.getGroup());
    if (here.isPresent() && (here.get().isLedHere() || Intake.isStale(operation))) {
      execute(operation, remainingNanos, reply);
    } else if (here.isPresent() && operation.hasGet()) {
      readHere(here.get(), operation, map, remainingNanos, reply);
    } else {
      routeAway(operation, map, remainingNanos, reply);
    }
  }

  /** Reads on a follower: one read-index request per turn is cheaper than forwarding each read. */
  private void readHere(
      OpenGroup group, Operation get, ShardMap map, long remainingNanos, RpcReply reply) {
    long now = loop.nanoTime();
    long deadline = Intake.deadline(now, remainingNanos);
    PendingOperation operation =
        new PendingOperation(
            get, now, deadline, outcome -> finish(outcome, reply), operations.stats());
    operation.admitted(now);
    operations
        .reads()
        .getOnFollower(
            group,
            get,
            answer -> {
              if (answer.isPresent()) {
                operation.complete(answer.get());
              } else {
                routeAway(get, map, Math.max(1, deadline - loop.nanoTime()), reply);
              }
            });
  }

  private void routeAway(Operation operation, ShardMap map, long remainingNanos, RpcReply reply) {
    Optional<OpenGroup> here = operations.group(operation.getGroup());
    GroupMembers members = map.groups().get(operation.getGroup());
    if (members == null || members.nodes().isEmpty()) {
      refuse(Refusals.unavailable("no group serves the shard now"), reply);
      return;
    }
    if (here.isPresent()) {
      // The local replica's view of the leader is fresher than the cache.
      int leader = here.get().raft().status().leader();
      if (leader == 0) {
        refuse(Refusals.unavailable("the shard's group has no leader"), reply);
        return;
      }
      leaders.led(members, leader);
    }
    forward(operation, members, leaders.guess(members), remainingNanos, reply);
  }

  private void execute(Operation operation, long remainingNanos, RpcReply reply) {
    operations.execute(
        operation,
        Intake.deadline(loop.nanoTime(), remainingNanos),
        outcome -> finish(outcome, reply));
  }

  private void forward(
      Operation operation,
      GroupMembers members,
      NodeAddress to,
      long remainingNanos,
      RpcReply reply) {
    rpc.ask(
        to.client(),
        EXECUTE,
        operation.toByteString(),
        remainingNanos,
        Replies.onLoop(
            loop,
            response -> forwarded(members, to.node(), response, reply),
            failure -> {
              // Names the node, so that late failures do not evict a newer leader.
              leaders.failed(members, to.node());
              notForwarded(operation, failure, reply);
            }));
  }

  private void forwarded(GroupMembers members, int asked, ByteString response, RpcReply reply) {
    try {
      Outcome outcome = Outcome.parseFrom(response);
      Refusal refusal = outcome.getRefusal();
      if (outcome.hasRefusal() && refusal.getCode() == Refusal.Code.NOT_LEADER) {
        leaders.failed(members, asked);
        leaders.led(members, refusal.getLeader());
      }
      finish(outcome, reply);
    } catch (InvalidProtocolBufferException malformed) {
      reply.fail(new RpcFailure(RpcFailure.Code.UNKNOWN_OUTCOME, "the answer is malformed"));
    }
  }

  private void notForwarded(Operation operation, RpcFailure failure, RpcReply reply) {
    boolean isDefinite = failure.isDefinite() || Intake.isRead(operation);
    String message = "the leader of the shard's group did not answer";
    refuse(isDefinite ? Refusals.unavailable(message) : Refusals.unknown(message), reply);
  }

  private void executeForwarded(Call call, RpcReply reply) {
    try {
      operations.execute(
          Operation.parseFrom(call.request()),
          Intake.deadline(loop.nanoTime(), call.remainingNanos()),
          outcome -> {
            operations.stats().flush();
            reply.answer(outcome.toByteString());
          });
    } catch (InvalidProtocolBufferException malformed) {
      refuse(Refusals.invalid("malformed request"), reply);
    }
  }

  /** Refuses a call that has not reached {@link Operations}, which counts its own refusals. */
  private void refuse(Outcome outcome, RpcReply reply) {
    operations.stats().refused(outcome.getRefusal().getCode());
    finish(outcome, reply);
  }

  private void finish(Outcome outcome, RpcReply reply) {
    operations.stats().flush();
    if (outcome.hasRefusal()) {
      reply.fail(UnaryCalls.failure(outcome.getRefusal()));
    } else {
      reply.answer(UnaryCalls.response(outcome).toByteString());
    }
  }
}
