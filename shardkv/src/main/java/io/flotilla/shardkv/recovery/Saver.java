package io.flotilla.shardkv.recovery;

import com.google.common.collect.Maps;
import com.google.protobuf.MessageLite;
import io.flotilla.base.rpc.InternalApi.Backup;
import io.flotilla.base.rpc.Method;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.text.Plural;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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

  /** Orders replicas by the end of their logs. */
  static final Comparator<LostGroup> ADVANCED =
      Comparator.comparingLong(LostGroup::getTerm).thenComparingLong(LostGroup::getIndex);

  /** A whole copy beats a newer one with gaps, which may lack any number of old rows. */
  private static final Comparator<SavedShard> BETTER =
      Comparator.comparing(SavedShard::getComplete)
          .thenComparingLong(SavedShard::getEpoch)
          .thenComparing(copy -> !copy.hasUnreadable());

  private final RecoveryCalls calls;
  private final StallWatch watch;
  private final SavedShards savedShards;
  private final IntPredicate isWanted;
  private final TreeMap<Integer, Copy> best = new TreeMap<>();

  /** The highest version of each shard in a copy with gaps. */
  private final TreeMap<Integer, Long> versionsWithGaps = new TreeMap<>();

  private long records;

  /** A copy of a shard, with its version and the replica that has it. */
  private record Copy(SavedShard saved, long version, LostGroup replica) {}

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
    return new TreeMap<>(Maps.transformValues(best, Copy::saved));
  }

  /** A line for each shard whose newest writes are only in a copy that cannot be read whole. */
  List<String> passedOver() {
    List<String> lines = new ArrayList<>();
    versionsWithGaps.forEach(
        (shard, version) -> {
          Copy taken = Objects.requireNonNull(best.get(shard));
          if (isWanted.test(shard) && version > taken.version) {
            lines.add(
                "shard "
                    + shard
                    + " is taken from node "
                    + taken.replica.getNode()
                    + ", because a newer copy is damaged; its last "
                    + Plural.of(version - taken.version, "change is", "changes are")
                    + " lost");
          }
        });
    return lines;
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
    LostGroup replica =
        LostGroup.newBuilder()
            .setGid(group.gid())
            .setIncarnation(group.incarnation())
            .setNode(node.node())
            .setTerm(opened.getTerm())
            .setIndex(opened.getIndex())
            .build();
    for (BackupShard shard : opened.getShardsList()) {
      SavedShard copy = copyOf(group, shard).setComplete(true).build();
      offer(node, opened.getBackup(), new Copy(copy, shard.getVersion(), replica));
    }
    for (BackupShard shard : opened.getPartialList()) {
      offer(node, opened.getBackup(), new Copy(copyOf(group, shard).build(), 0, replica));
    }
    BackupCloseRequest close =
        BackupCloseRequest.newBuilder().setBackup(opened.getBackup()).build();
    ask(node, Backup.CLOSE, close, RecoveryCalls.CALL_NANOS);
    return replica;
  }

  private static SavedShard.Builder copyOf(GroupMembers group, BackupShard shard) {
    SavedShard.Builder copy = SavedShard.newBuilder();
    if (shard.hasUncommitted()) {
      copy.setUncommitted(shard.getUncommitted());
    }
    if (shard.hasUnreadable()) {
      copy.setUnreadable(shard.getUnreadable());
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

  private void offer(NodeAddress node, long backup, Copy offered) throws IOException {
    int shard = offered.saved.getShard();
    boolean hasGaps = offered.saved.hasUnreadable();
    if (hasGaps) {
      versionsWithGaps.merge(shard, offered.version, Math::max);
    }
    Copy known = best.get(shard);
    int order = known == null ? 1 : BETTER.compare(offered.saved, known.saved);
    if (known == null || order > 0 || (order == 0 && !hasGaps && isNewer(offered, known))) {
      best.put(shard, save(node, backup, offered));
    } else if (order == 0 && hasGaps) {
      // Only reading them shows which of two damaged copies has more left.
      Copy read = save(node, backup, offered);
      if (read.saved.getCounts().getRows() > known.saved.getCounts().getRows()) {
        best.put(shard, read);
      }
    }
  }

  private static boolean isNewer(Copy offered, Copy known) {
    return offered.replica.getGid() == known.replica.getGid()
        && ADVANCED.compare(offered.replica, known.replica) > 0;
  }

  private Copy save(NodeAddress node, long backup, Copy offered) throws IOException {
    int shard = offered.saved.getShard();
    if (!isWanted.test(shard)) {
      return offered;
    }
    SavedShard.Builder copy = offered.saved.toBuilder().setStart(savedShards.end());
    BackupRowsRequest first =
        BackupRowsRequest.newBuilder().setBackup(backup).setShard(shard).build();
    save(node, first.toBuilder(), copy.getCountsBuilder());
    // Without the sessions, a client's retry would take effect a second time.
    save(node, first.toBuilder().setSessions(true), copy.getCountsBuilder());
    return new Copy(copy.setEnd(savedShards.end()).build(), offered.version, offered.replica);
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
          case INVALID_ARGUMENT, UNIMPLEMENTED ->
              throw new RecoveryException(
                  Kind.REFUSED,
                  "%s; nothing was changed%s",
                  failure.reason(),
                  method.equals(Backup.OPEN) ? "" : ", so run the command again");

          default -> watch.stalled(failure.reason());
        }
        calls.pause(RecoveryCalls.RETRY_NANOS);
      }
    }
  }
}
