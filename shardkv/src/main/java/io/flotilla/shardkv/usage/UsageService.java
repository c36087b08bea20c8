package io.flotilla.shardkv.usage;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.PageKey;
import io.flotilla.internal.v1.UsageRequest;
import io.flotilla.internal.v1.UsageResponse;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import io.flotilla.shardkv.store.KvStore;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Counts the shards of a local replica, one after the other. Owned by the loop. */
public final class UsageService {
  /** A node reads about so many blocks for all its shards, however large they are. */
  private static final int BLOCKS = 16_384;

  private static final int SHARD_BLOCKS_MIN = 16;
  private static final int SHARD_BLOCKS_MAX = 4_096;

  /** So many surveys of all local replicas may run at a time. */
  private static final int SURVEYS_MAX = 4;

  private final EventLoop loop;
  private final RandomGenerator random;
  private final NodeState nodeState;
  private int running;

  public UsageService(EventLoop loop, RandomGenerator random, NodeState nodeState) {
    this.loop = loop;
    this.random = random;
    this.nodeState = nodeState;
  }

  /** Answers one request. */
  public void serve(UsageRequest request, Reply<UsageResponse> reply) {
    int shards = nodeState.shardCount();
    Optional<OpenGroup> group =
        nodeState
            .group(new GroupId(request.getGid(), request.getIncarnation()))
            .filter(open -> shards > 0 && (request.getAnyReplica() || open.isLedHere()));
    if (group.isEmpty()) {
      reply.answer(UsageResponse.newBuilder().setDeclined(true).build());
    } else if (request.getPrefix().size() > KeyLimits.KEY_BYTES_MAX
        || request.getShardsList().stream().anyMatch(shard -> shard < 0 || shard >= shards)) {
      reply.fail(RpcFailure.Code.INVALID_ARGUMENT, "there is no such prefix or shard");
    } else if (running >= SURVEYS_MAX * nodeState.groups().size()) {
      reply.fail(RpcFailure.Code.BUSY, SURVEYS_MAX + " others are counting already");
    } else {
      running++;
      Consumer<UsageResponse> answer =
          response -> {
            running--;
            reply.answer(response);
          };
      Count count = new Count(group.get().machine(), request, shards, answer);
      reply.bytes().onCancelled(() -> loop.execute(() -> count.isCancelled = true));
      count.nextShard();
    }
  }

  /** Counts for this node itself. */
  void count(KvMachine machine, UsageRequest request, int shards, Consumer<UsageResponse> then) {
    new Count(machine, request, shards, then).nextShard();
  }

  private long rowsHere() {
    long rows = 0;
    for (OpenGroup group : nodeState.groups()) {
      for (int shard : group.machine().servedShards()) {
        rows += group.machine().shard(shard).tally().rows();
      }
    }
    return rows;
  }

  private final class Count {
    private final KvMachine machine;
    private final UsageRequest request;
    private final Consumer<UsageResponse> then;
    private final int shardCount;
    private final long rowsHere = rowsHere();
    private final ArrayDeque<Integer> shards;
    private final PrefixTally tally;
    private boolean isCancelled;

    Count(KvMachine machine, UsageRequest request, int shardCount, Consumer<UsageResponse> then) {
      this.machine = machine;
      this.request = request;
      this.then = then;
      this.shardCount = shardCount;
      this.shards = new ArrayDeque<>(new TreeSet<>(request.getShardsList()));
      this.tally = new PrefixTally(request);
    }

    void nextShard() {
      if (shards.isEmpty() || isCancelled) {
        then.accept(tally.response().build());
      } else {
        int shard = shards.remove();
        loop.execute(() -> sample(shard, blocksOf(shard)));
      }
    }

    /** Half of the blocks go by size, because a tag can make one shard huge. */
    private int blocksOf(int shard) {
      double bySize = (double) machine.shard(shard).tally().rows() / Math.max(1, rowsHere);
      double share = KeySlot.hasTag(request.getPrefix()) ? 1 : (1.0 / shardCount + bySize) / 2;
      return (int) Math.min(SHARD_BLOCKS_MAX, BLOCKS * share);
    }

    private boolean serves(Namespace namespace) {
      ShardState state = machine.shard(namespace.shard());
      return machine.isOpen()
          && !machine.isDamaged()
          && state.phase().serves()
          && state.namespace(namespace.shard()).equals(namespace);
    }

    private void sample(int shard, int blocks) {
      Namespace namespace = machine.shard(shard).namespace(shard);
      if (isCancelled || !serves(namespace)) {
        nextShard();
        return;
      }
      new ShardCount(namespace, blocks).read();
    }

    /** Its rows join the others only when the sample is whole. */
    private final class ShardCount implements KvStore.SampleReader {
      private final Namespace namespace;
      private final int blocks;
      private final PrefixTally own = new PrefixTally(request);

      /** The pages of collections lie apart from their heads, and are sampled before those. */
      private boolean isAtPages;

      ShardCount(Namespace namespace, int blocks) {
        this.namespace = namespace;
        this.blocks = blocks;
        this.isAtPages = machine.shard(namespace.shard()).tally().lockKeys() != 0;
      }

      void read() {
        ByteString prefix = request.getPrefix();
        KeyRange range = KeyRange.ofPrefix(isAtPages ? PageKey.below(prefix) : prefix);
        int drawn = Math.max(SHARD_BLOCKS_MIN, blocks);
        machine
            .reads()
            .sample(new KvStore.SampleQuery(namespace, range, drawn, random.nextDouble()), this);
      }

      @Override
      public void found(List<KeyHead> rows, double weight) {
        own.add(rows.stream().filter(row -> isCounted(row.key())).toList(), weight);
      }

      private boolean isCounted(ByteString key) {
        return isAtPages ? PageKey.ownerOf(key).startsWith(request.getPrefix()) : !PageKey.is(key);
      }

      @Override
      public boolean isGone() {
        return isCancelled || !serves(namespace);
      }

      @Override
      public void ended(boolean isWhole) {
        int shard = namespace.shard();
        if (!isWhole || isGone()) {
          // A smaller sample is more likely to fit between two checkpoints.
          loop.execute(() -> sample(shard, blocks - blocks / 4));
          return;
        }
        if (isAtPages) {
          isAtPages = false;
          read();
          return;
        }
        ShardState.Tally exact = machine.shard(shard).tally();
        tally.add(
            own.response()
                .addShards(shard)

                // The few keys of locks cannot be told from pages here.
                .setShardKeys(exact.rows() - Math.max(0, exact.lockKeys()))
                .setShardBytes(exact.bytes())
                .build());
        nextShard();
      }
    }
  }
}
