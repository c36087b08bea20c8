package io.flotilla.shardkv.settle;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Leaders;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.SettleRequest;
import io.flotilla.internal.v1.SettleResponse;
import io.flotilla.shardkv.rules.KvCommand;
import io.flotilla.shardkv.rules.txn.Branch;
import io.flotilla.shardkv.rules.txn.Step;
import io.flotilla.shardkv.rules.txn.TransactionWriter;
import io.flotilla.shardkv.rules.txn.Verdict;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sends steps to the leaders of their shards. Steps for one group share a call and a log entry.
 * Each step is tried once. The limits on locks and decisions bound the queues. Owned by the loop.
 */
final class StepSender {
  private static final int STEPS_MAX = 256;

  private static final long CALL_NANOS = 1_000_000_000L;

  private record PendingStep(Step step, Consumer<Optional<Verdict>> then) {}

  private static final class Outbox {
    private final ArrayDeque<PendingStep> queued = new ArrayDeque<>();

    /** One call is under way at a time, so that further steps gather into a larger batch. */
    private boolean isSending;
  }

  private final EventLoop loop;
  private final Rpc rpc;
  private final Operations operations;
  private final SettleService local;
  private final Runnable refreshMap;
  private final Leaders leaders = new Leaders();
  private final TreeMap<Integer, Outbox> outboxes = new TreeMap<>();

  StepSender(
      EventLoop loop, Rpc rpc, Operations operations, SettleService local, Runnable refreshMap) {
    this.loop = loop;
    this.rpc = rpc;
    this.operations = operations;
    this.local = local;
    this.refreshMap = refreshMap;
  }

  /**
   * Queues a step until {@link #flush}. {@code then} gets no verdict if the step must be repeated.
   */
  void add(Step step, Consumer<Optional<Verdict>> then) {
    int gid = operations.map().map(map -> map.shard(step.shard()).owner()).orElse(0);
    outboxes.computeIfAbsent(gid, any -> new Outbox()).queued.add(new PendingStep(step, then));
  }

  void flush() {
    outboxes.values().removeIf(outbox -> !outbox.isSending && outbox.queued.isEmpty());
    outboxes.forEach(this::drain);
  }

  private void drain(int gid, Outbox outbox) {
    if (!outbox.isSending && !outbox.queued.isEmpty()) {
      List<PendingStep> batch = new ArrayList<>();
      while (batch.size() < STEPS_MAX && !outbox.queued.isEmpty()) {
        batch.add(outbox.queued.remove());
      }
      outbox.isSending = true;
      send(
          gid,
          new KvCommand.Settle(batch.stream().map(PendingStep::step).toList()),
          response -> loop.execute(() -> answered(outbox, batch, response)));
    }
  }

  private void send(int gid, KvCommand.Settle settle, Consumer<SettleResponse> then) {
    Optional<GroupMembers> members =
        operations
            .map()
            .map(map -> map.groups().get(gid))
            .filter(group -> !group.nodes().isEmpty());
    if (members.isEmpty() || operations.group(gid).filter(OpenGroup::isLedHere).isPresent()) {
      local.propose(gid, settle, then);
      return;
    }
    NodeAddress node = leaders.guess(members.get());
    Consumer<SettleResponse> onResponse =
        response -> {
          if (response.getRepliesCount() == 0) {
            leaders.failed(members.get(), node.node());
            leaders.led(members.get(), response.getLeader());
          }
          then.accept(response);
        };
    SettleRequest request =
        SettleRequest.newBuilder().setGid(gid).setSteps(TransactionWriter.encode(settle)).build();
    rpc.ask(
        node.client(),
        SettleService.METHOD,
        request.toByteString(),
        CALL_NANOS,
        Replies.onLoop(
            loop,
            bytes -> onResponse.accept(parse(bytes)),
            failure -> onResponse.accept(SettleResponse.getDefaultInstance())));
  }

  private void answered(Outbox outbox, List<PendingStep> batch, SettleResponse response) {
    outbox.isSending = false;
    boolean isApplied = response.getRepliesCount() == batch.size();
    if (!isApplied
        || !response.getRepliesList().stream().allMatch(SettleResponse.Reply::getServed)) {
      // The shard may have moved. After a lost long poll, its keys would stay locked for seconds.
      refreshMap.run();
    }
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).then().accept(isApplied ? verdict(response.getReplies(i)) : Optional.empty());
    }
    flush();
  }

  private static Optional<Verdict> verdict(SettleResponse.Reply reply) {
    return Branch.ofCode(reply.getBranch())
        .filter(branch -> reply.getServed())
        .map(branch -> new Verdict(branch, reply.getTicket()));
  }

  private static SettleResponse parse(ByteString bytes) {
    try {
      return SettleResponse.parseFrom(bytes);
    } catch (InvalidProtocolBufferException malformed) {
      return SettleResponse.getDefaultInstance();
    }
  }
}
