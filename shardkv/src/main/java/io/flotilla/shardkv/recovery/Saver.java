package io.flotilla.shardkv.recovery;

import com.google.protobuf.MessageLite;
import io.flotilla.base.rpc.InternalApi.Backup;
import io.flotilla.base.rpc.Method;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.BackupCloseRequest;
import io.flotilla.internal.v1.BackupOpenRequest;
import io.flotilla.internal.v1.BackupOpenResponse;
import io.flotilla.internal.v1.BackupRows;
import io.flotilla.internal.v1.BackupRowsRequest;
import io.flotilla.internal.v1.BackupShard;
import io.flotilla.internal.v1.FinalCounts;
import io.flotilla.internal.v1.LostGroup;
import io.flotilla.internal.v1.MovedRow;
import io.flotilla.internal.v1.SavedShard;
import io.flotilla.shardkv.recovery.RecoveryException.Kind;
import java.io.IOException;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Saves the best surviving copy of each shard that the given-up groups own. A surviving replica may
 * be behind its group, so the best copy of a shard that has just moved can be in another lost
 * group.
 */
final class Saver {
  /** The node first writes a checkpoint of the whole group. */
  private static final long OPEN_NANOS = 600_000_000_000L;

  private static final Comparator<SavedShard> BETTER =
      Comparator.comparing(SavedShard::getComplete).thenComparingLong(SavedShard::getEpoch);

  private final RecoveryCalls calls;
  private final StallWatch watch;
  private final SavedShards savedShards;
  private final IntPredicate isWanted;
  private final TreeMap<Integer, SavedShard> best = new TreeMap<>();
  private long records;

  /**
   * @param isWanted which shards to save; of the others it only notes the best copy
   */
  Saver(RecoveryCalls calls, StallWatch watch, SavedShards savedShards, IntPredicate isWanted) {
    this.calls = calls;
    this.watch = watch;
    this.savedShards = savedShards;
    this.isWanted = isWanted;
  }

  /** The best copy of each shard in the replicas read so far. */
  SortedMap<Integer, SavedShard> best() {
    return best;
  }

  /** Reads the replica of {@code group} on {@code node}, and says how far its log went. */
  LostGroup read(GroupMembers group, NodeAddress node) throws IOException {
    BackupOpenRequest open =
        BackupOpenRequest.newBuilder()
            .setGid(group.gid())
            .setIncarnation(group.incarnation())
            .setAlone(true)
            .build();
    BackupOpenResponse opened = ask(node, Backup.OPEN, open, OPEN_NANOS);
    if (opened.hasNotLeader()) {
      throw new RecoveryException(
          Kind.UNAVAILABLE,
          "node %d has closed its replica of group %d; nothing was changed",
          node.node(),
          group.gid());
    }
    progressed();
    for (BackupShard shard : opened.getShardsList()) {
      offer(node, opened.getBackup(), copyOf(group, shard).setComplete(true));
    }
    for (BackupShard shard : opened.getPartialList()) {
      offer(node, opened.getBackup(), copyOf(group, shard));
    }
    BackupCloseRequest close =
        BackupCloseRequest.newBuilder().setBackup(opened.getBackup()).build();
    ask(node, Backup.CLOSE, close, RecoveryCalls.CALL_NANOS);
    return LostGroup.newBuilder()
        .setGid(group.gid())
        .setIncarnation(group.incarnation())
        .setNode(node.node())
        .setTerm(opened.getTerm())
        .setIndex(opened.getIndex())
        .build();
  }

  private static SavedShard.Builder copyOf(GroupMembers group, BackupShard shard) {
    SavedShard.Builder copy = SavedShard.newBuilder();
    if (shard.hasUncommitted()) {
      copy.setUncommitted(shard.getUncommitted());
    }
    return copy.setShard(shard.getShard())
        .setGid(group.gid())
        .setEpoch(shard.getEpoch())
        .setCounts(
            FinalCounts.newBuilder()
                .setExpireBefore(shard.getExpireBefore())
                .setTimeMs(shard.getTimeMs())
                .setEras(shard.getEras())
                .setLastLease(shard.getLastLease()));
  }

  private void offer(NodeAddress node, long backup, SavedShard.Builder copy) throws IOException {
    int shard = copy.getShard();
    if (BETTER.compare(copy.build(), best.getOrDefault(shard, SavedShard.getDefaultInstance()))
        <= 0) {
      return;
    }
    if (isWanted.test(shard)) {
      BackupRowsRequest first =
          BackupRowsRequest.newBuilder().setBackup(backup).setShard(shard).build();
      copy.setStart(savedShards.end());
      save(node, first.toBuilder(), copy.getCountsBuilder());
      // Without the sessions, a client's retry would take effect a second time.
      save(node, first.toBuilder().setSessions(true), copy.getCountsBuilder());
      copy.setEnd(savedShards.end());
    }
    best.put(shard, copy.build());
  }

  private void save(NodeAddress node, BackupRowsRequest.Builder request, FinalCounts.Builder counts)
      throws IOException {
    BackupRows page;
    do {
      page = ask(node, Backup.ROWS, request.build(), RecoveryCalls.CALL_NANOS);
      if (page.getRowsCount() > 0) {
        savedShards.append(page);
        page.getRowsList().forEach(row -> count(row, counts));
        request.setAfter(page.getRows(page.getRowsCount() - 1).getKey());
      }
      progressed();
    } while (page.getMore());
  }

  private void count(MovedRow row, FinalCounts.Builder counts) {
    if (row.getKind() == MovedRow.Kind.SESSION) {
      counts.setSessionRows(counts.getSessionRows() + 1);
    } else {
      records++;
      counts
          .setRows(counts.getRows() + 1)
          .setBytes(counts.getBytes() + row.getKey().size() + row.getValue().size());
    }
  }

  private void progressed() {
    watch.progressed("saving: " + records + " records");
  }

  /** Repeats the call until it is answered or refused, or the watch ends the recovery. */
  private <Q extends MessageLite, R extends MessageLite> R ask(
      NodeAddress node, Method<Q, R> method, Q request, long nanos) {
    while (true) {
      try {
        return calls.ask(node, method, request, nanos);
      } catch (RecoveryCalls.Unanswered failure) {
        switch (failure.code()) {
          case INVALID_ARGUMENT ->
              throw new RecoveryException(
                  Kind.REFUSED, "%s; nothing was changed", failure.reason());
          case UNIMPLEMENTED -> throw Preconditions.outdated(node.node());
          default -> watch.stalled(failure.reason());
        }
        calls.pause(RecoveryCalls.RETRY_NANOS);
      }
    }
  }
}
