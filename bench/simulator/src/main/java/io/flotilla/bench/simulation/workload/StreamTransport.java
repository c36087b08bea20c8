package io.flotilla.bench.simulation.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.check.Check;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.request.PublicApi;
import io.flotilla.v1.BatchRequest;
import io.flotilla.v1.BatchResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Batched streams to random nodes of a shard's group. Requests made at the same instant share a
 * frame.
 */
final class StreamTransport implements PlainApi.Transport {
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  private final EventLoop loop;
  private final Rpc rpc;
  private final Supplier<Optional<ShardMap>> maps;
  private final RandomGenerator random;
  private final TreeMap<String, Batches> streams = new TreeMap<>();
  private long calls;

  /**
   * @param maps supplies the shard map, which may be stale
   */
  StreamTransport(
      EventLoop loop, Rpc rpc, Supplier<Optional<ShardMap>> maps, RandomGenerator random) {
    this.loop = loop;
    this.rpc = rpc;
    this.maps = maps;
    this.random = random;
  }

  @Override
  public CompletableFuture<Outcome> ask(ByteString key, Operation.Builder request) {
    CompletableFuture<Outcome> heard = new CompletableFuture<>();
    Optional<ShardMap> map = maps.get();
    int shard = map.isPresent() ? map.get().shardOf(key) : 0;
    Optional<GroupMembers> owner =
        map.flatMap(known -> Optional.ofNullable(known.groups().get(known.shard(shard).owner())));
    if (owner.isEmpty()) {
      fail(heard, Code.UNAVAILABLE, "the shard has no owner");
      return heard;
    }
    request
        .setCall(++calls)
        .setGroup(owner.get().gid())
        .setShard(shard)
        .setShardCount(map.get().shardCount())
        .setEpoch(map.get().shard(shard).epoch())
        .setRemainingNanos(TIMEOUT_NANOS);
    streams
        .computeIfAbsent(anyNodeOf(owner.get()).client(), Batches::new)
        .add(request.build(), heard);
    loop.schedule(TIMEOUT_NANOS, () -> fail(heard, Code.UNKNOWN_OUTCOME, "timed out"));
    return heard;
  }

  private NodeAddress anyNodeOf(GroupMembers group) {
    return group.nodes().get(random.nextInt(group.nodes().size()));
  }

  private static void fail(CompletableFuture<?> heard, Code code, String why) {
    heard.completeExceptionally(new FlotillaException(code, why));
  }

  /** The stream to one node. */
  private final class Batches implements RpcStream.Listener {
    private final String address;
    private final RpcStream stream;
    private final TreeMap<Long, CompletableFuture<Outcome>> waiting = new TreeMap<>();
    private final List<Operation> outbox = new ArrayList<>();

    Batches(String address) {
      this.address = address;
      this.stream = rpc.open(address, PublicApi.Kv.BATCH.name(), this);
    }

    void add(Operation operation, CompletableFuture<Outcome> heard) {
      waiting.put(operation.getCall(), heard);
      outbox.add(operation);
      if (outbox.size() == 1) {
        loop.execute(this::flush);
      }
    }

    private void flush() {
      stream.send(BatchRequest.newBuilder().addAllOperations(outbox).build().toByteString());
      outbox.clear();
    }

    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      try {
        BatchResponse.parseFrom(frame).getOutcomesList().forEach(this::heard);
      } catch (InvalidProtocolBufferException malformed) {
        throw new AssertionError("malformed batch response", malformed);
      }
      taken.run();
    }

    private void heard(Outcome outcome) {
      CompletableFuture<Outcome> call = Objects.requireNonNull(waiting.remove(outcome.getCall()));
      if (!outcome.hasRefusal()) {
        call.complete(outcome);
        return;
      }
      Refusal refusal = outcome.getRefusal();
      Check.that(refusal.getCode() != Refusal.Code.INVALID_ARGUMENT, "%s", refusal);
      boolean isUnknown = refusal.getCode() == Refusal.Code.UNKNOWN;
      fail(call, isUnknown ? Code.UNKNOWN_OUTCOME : Code.UNAVAILABLE, refusal.getMessage());
    }

    @Override
    public void onReady() {}

    @Override
    public void onClosed(RpcFailure reason) {
      streams.remove(address, this);
      waiting.values().forEach(call -> fail(call, Code.UNKNOWN_OUTCOME, reason.message()));
    }
  }
}
