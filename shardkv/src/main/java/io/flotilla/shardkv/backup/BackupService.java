package io.flotilla.shardkv.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.ChangePage;
import io.flotilla.internal.v1.BackupCloseRequest;
import io.flotilla.internal.v1.BackupCloseResponse;
import io.flotilla.internal.v1.BackupOpenRequest;
import io.flotilla.internal.v1.BackupOpenResponse;
import io.flotilla.internal.v1.BackupPageRequest;
import io.flotilla.internal.v1.BackupPageResponse;
import io.flotilla.internal.v1.BackupRow;
import io.flotilla.internal.v1.BackupRowsRequest;
import io.flotilla.internal.v1.BackupShard;
import io.flotilla.internal.v1.NotLeader;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.ReadResult;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.shardkv.group.PinnedGroup;
import io.flotilla.shardkv.group.ScanPage;
import io.flotilla.shardkv.rules.ShardState;
import io.flotilla.shardkv.rules.TransactionRows;
import io.flotilla.shardkv.rules.txn.Lock;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import io.flotilla.shardkv.store.PageRow;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.view.ViewPins;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Serves backups of the groups that this node leads. A backup is a fresh checkpoint, so it is
 * consistent and reading it does not block the group. The page calls also read views. Owned by the
 * loop.
 */
public final class BackupService {
  private static final String SERVICE = "flotilla.internal.v1.Backup/";

  /** Backups kept at once; each keeps the disk space of files that were replaced meanwhile. */
  private static final int OPEN_MAX = 8;

  /** A backup that is not read for this long is released. */
  private static final long IDLE_NANOS = 60_000_000_000L;

  /** How often a salvage rechecks that the replica really has a leader before it is refused. */
  private static final int LEADER_CHECKS = 10;

  private static final long LEADER_CHECK_NANOS = 500_000_000L;

  /** The wait for locks ends, so that a healthy group can be saved while another is lost. */
  private static final long LOCKS_NANOS = 5_000_000_000L;

  private final NodeAccess node;
  private final Operations operations;
  private final ViewPins views;
  private final TreeMap<Long, Kept> kept = new TreeMap<>();

  private static final class Kept {
    private final PinnedGroup group;
    private long readNanos;

    Kept(PinnedGroup group, long readNanos) {
      this.group = group;
      this.readNanos = readNanos;
    }
  }

  public BackupService(NodeAccess node, Operations operations, ViewPins views) {
    this.views = views;
    this.node = node;
    this.operations = operations;
  }

  /** Binds the methods that operator tools call. */
  public void bind(RpcServer server) {
    LoopServer calls = new LoopServer(node.seams().loop(), server);
    calls.bind(SERVICE + "Open", this::open);
    calls.bind(SERVICE + "Page", this::page);
    calls.bind(SERVICE + "Rows", this::rows);
    calls.bind(SERVICE + "Close", this::close);
  }

  /**
   * Gets a read index first, so the backup includes every write acknowledged before the request.
   */
  private void open(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    BackupOpenRequest request = BackupOpenRequest.parseFrom(call.request());
    GroupId id = new GroupId(request.getGid(), request.getIncarnation());
    Optional<OpenGroup> group = operations.group(id);
    if (group.isEmpty()) {
      reply.answer(notLeader(0));
      return;
    }
    if (kept.size() >= OPEN_MAX) {
      fail(reply, RpcFailure.Code.BUSY, "too many backups are open");
    } else if (request.getAlone()) {
      salvage(group.get(), LEADER_CHECKS, reply);
    } else {
      group.get().raft().readIndex(read -> allowed(group.get(), read, reply));
    }
  }

  /**
   * Backs up one replica of a group without a majority, treating its whole log as committed. A read
   * makes the replica forget a leader that no longer exists.
   */
  private void salvage(OpenGroup group, int checksLeft, RpcReply reply) {
    GroupId id = group.raft().id();
    if (group.raft().status().leader() != 0) {
      if (checksLeft == 0) {
        fail(reply, RpcFailure.Code.INVALID_ARGUMENT, "group " + id + " has a leader");
      } else {
        group.raft().readAnywhere(read -> {});
        node.seams()
            .loop()
            .schedule(LEADER_CHECK_NANOS, () -> salvage(group, checksLeft - 1, reply));
      }
      return;
    }
    written(
        group,
        reply,
        pinned -> {
          List<Entry> log = node.host().probe(id).map(GroupProbe::window).orElse(List.of());
          long commitIndex = group.raft().status().commitIndex();
          node.seams().fileLoop().execute(() -> replay(pinned, log, commitIndex, reply));
        });
  }

  private void replay(PinnedGroup pinned, List<Entry> log, long commitIndex, RpcReply reply) {
    try {
      long from = pinned.position().index();
      pinned.replay(log.stream().filter(entry -> entry.index() > from).toList(), commitIndex);
      node.seams().loop().execute(() -> keep(pinned, pinned.complete(), false, reply));
    } catch (StoreDamage damage) {
      pinned.close();
      fail(reply, RpcFailure.Code.UNAVAILABLE, String.valueOf(damage.getMessage()));
    }
  }

  private void allowed(OpenGroup group, ReadResult read, RpcReply reply) {
    if (read instanceof ReadResult.NotLeader refused) {
      reply.answer(notLeader(refused.leader()));
    } else if (read instanceof ReadResult.Busy) {
      fail(reply, RpcFailure.Code.BUSY, "too many reads are pending");
    } else {
      awaitLocks(group, reply);
    }
  }

  /** A locked write may already be acknowledged, so the checkpoint waits for it. */
  private void awaitLocks(OpenGroup group, RpcReply reply) {
    TransactionRows rows = group.machine().transactions();
    long arrivals = rows.arrivals();
    List<Lock> locks = rows.locks().stream().filter(Lock::mayWrite).toList();
    BiConsumer<PinnedGroup, Boolean> opened =
        (pinned, isLate) -> {
          // SAFETY arrived-locks-are-awaited: a shard may bring the lock of an acknowledged write
          if (rows.arrivals() == arrivals) {
            keep(pinned, pinned.served(), isLate, reply);
          } else {
            pinned.close();
            awaitLocks(group, reply);
          }
        };
    operations
        .lockedReads()
        .await(
            group,
            locks,
            node.seams().loop().nanoTime() + LOCKS_NANOS,
            ending -> {
              switch (ending) {
                case FREED -> written(group, reply, pinned -> opened.accept(pinned, false));
                case LATE -> written(group, reply, pinned -> opened.accept(pinned, true));
                case DEPOSED -> reply.answer(notLeader(0));
                case BUSY -> fail(reply, RpcFailure.Code.BUSY, "too many reads are pending");
              }
            });
  }

  /** Checkpoints at least the applied state and, on success, passes it to {@code then}. */
  private static void written(OpenGroup group, RpcReply reply, Consumer<PinnedGroup> then) {
    long index = group.machine().applied().index();
    group
        .raft()
        .checkpoint(
            () -> {
              PinnedGroup pinned = group.machine().pin();
              if (pinned.position().index() >= index) {
                then.accept(pinned);
              } else {
                pinned.close();
                String why =
                    "no checkpoint could be written"
                        + group
                            .machine()
                            .checkpointFailure()
                            .map(failure -> ": " + failure.getMessage())
                            .orElse("");
                fail(reply, RpcFailure.Code.UNAVAILABLE, why);
              }
            });
  }

  private void keep(
      PinnedGroup pinned, List<Integer> shards, boolean hasUnresolvedWrites, RpcReply reply) {
    long id = node.seams().random().nextLong();
    kept.put(id, new Kept(pinned, node.seams().loop().nanoTime()));
    node.seams().loop().schedule(IDLE_NANOS, () -> releaseIfIdle(id));
    BackupOpenResponse.Builder response =
        BackupOpenResponse.newBuilder()
            .setBackup(id)
            .setUnresolvedWrites(hasUnresolvedWrites)
            .setNode(node.self().node())
            .setTerm(pinned.position().term())
            .setIndex(pinned.position().index());
    shards.forEach(shard -> response.addShards(describe(pinned, shard)));
    pinned.partial().forEach(shard -> response.addPartial(describe(pinned, shard)));
    reply.answer(response.build().toByteString());
  }

  private static BackupShard describe(PinnedGroup pinned, int shard) {
    ShardState state = pinned.shard(shard);
    return BackupShard.newBuilder()
        .setShard(shard)
        .setEpoch(state.epoch())
        .setRows(state.tally().rows())
        .setExpireBefore(state.tally().expireBefore())
        .setTimeMs(state.tally().time().now())
        .setLastLease(state.tally().time().lastLease())
        .setUncommitted(pinned.uncommitted(shard))
        .build();
  }

  private void releaseIfIdle(long id) {
    Kept one = kept.get(id);
    if (one == null) {
      return;
    }
    long left = one.readNanos + IDLE_NANOS - node.seams().loop().nanoTime();
    if (left > 0) {
      node.seams().loop().schedule(left, () -> releaseIfIdle(id));
    } else {
      kept.remove(id);
      one.group.close();
    }
  }

  private void page(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    BackupPageRequest request = BackupPageRequest.parseFrom(call.request());
    int shard = request.getShard();
    ByteString after = request.getAfter();
    read(request.getBackup(), shard, after, reply, group -> readPage(group, request));
  }

  private void rows(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    BackupRowsRequest request = BackupRowsRequest.parseFrom(call.request());
    int shard = request.getShard();
    ByteString after = request.getAfter();
    RowKind kind = request.getSessions() ? RowKind.SESSION : RowKind.DATA;
    read(request.getBackup(), shard, after, reply, group -> group.rows(shard, kind, after));
  }

  /** Reads one page, on the file loop. */
  private interface PageReader {
    MessageLite read(PinnedGroup group) throws StoreDamage;
  }

  private void read(long backup, int shard, ByteString after, RpcReply reply, PageReader reader) {
    Optional<Kept> own = Optional.ofNullable(kept.get(backup));
    Optional<PinnedGroup> group = own.map(one -> one.group).or(() -> views.groupOf(backup, shard));
    if (group.isEmpty()) {
      String why = views.ending(backup).orElse("this backup is no longer open");
      fail(reply, RpcFailure.Code.INVALID_ARGUMENT, why);
      return;
    }
    if (!group.get().holds(shard) || after.size() > KeyLimits.KEY_BYTES_MAX) {
      fail(
          reply,
          RpcFailure.Code.INVALID_ARGUMENT,
          "the shard or start key is invalid for this backup");
      return;
    }
    own.ifPresent(one -> one.readNanos = node.seams().loop().nanoTime());
    node.seams().fileLoop().execute(() -> answer(group.get(), reader, reply));
  }

  private static void answer(PinnedGroup group, PageReader reader, RpcReply reply) {
    try {
      reply.answer(reader.read(group).toByteString());
    } catch (StoreDamage damage) {
      fail(reply, RpcFailure.Code.UNAVAILABLE, String.valueOf(damage.getMessage()));
    }
  }

  private static BackupPageResponse readPage(PinnedGroup group, BackupPageRequest request)
      throws StoreDamage {
    ScanPage page = group.page(request.getShard(), request.getAfter());
    BackupPageResponse.Builder response =
        BackupPageResponse.newBuilder()
            .setMore(page.more())
            .setVersion(group.shard(request.getShard()).tally().counter());
    for (PageRow row : page.rows()) {
      BackupRow.Builder sent =
          BackupRow.newBuilder().setKey(row.key()).setExpiresAtMs(row.row().lifetime().expiresAt());
      ByteString value = row.row().value();
      response.addRows(
          row.row().counter() > request.getSinceVersion()
              ? sent.setValue(value)
              : sent.setFingerprint(ChangePage.fingerprint(value)));
    }
    return response.build();
  }

  private void close(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    Kept one = kept.remove(BackupCloseRequest.parseFrom(call.request()).getBackup());
    if (one != null) {
      one.group.close();
    }
    reply.answer(BackupCloseResponse.getDefaultInstance().toByteString());
  }

  private static void fail(RpcReply reply, RpcFailure.Code code, String why) {
    reply.fail(new RpcFailure(code, why));
  }

  private static ByteString notLeader(int leader) {
    return BackupOpenResponse.newBuilder()
        .setNotLeader(NotLeader.newBuilder().setLeader(leader))
        .build()
        .toByteString();
  }
}
