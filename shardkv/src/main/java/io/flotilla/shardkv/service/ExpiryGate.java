package io.flotilla.shardkv.service;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.TransactionLimits;
import io.flotilla.raft.ProposeResult;
import io.flotilla.shardkv.expiry.GroupTime;
import io.flotilla.shardkv.expiry.Reaper;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.KvCommand;
import io.flotilla.shardkv.rules.KvResult;
import io.flotilla.shardkv.rules.Now;
import io.flotilla.shardkv.rules.ShardState;
import io.flotilla.shardkv.rules.ShardTime;
import io.flotilla.shardkv.rules.txn.LockIndex;
import io.flotilla.shardkv.service.message.Intake;
import io.flotilla.shardkv.service.message.Refusals;
import io.flotilla.shardkv.service.message.TransactionAnswers;
import io.flotilla.shardkv.service.message.TransactionIntake;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ScanResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps a leader's calls from seeing a key that is due by the clocks. The key is first removed
 * through the log, so no later leader can show it again. Owned by the loop.
 */
final class ExpiryGate {
  private static final long MILLI_NANOS = 1_000_000;

  private final EventLoop loop;
  private final GroupTime time;
  private final Meter meter;
  private final Consumer<PendingOperation> readmit;
  private final ExpiryWaits waits;
  private final TreeMap<Integer, Reaper> reapers = new TreeMap<>();

  ExpiryGate(EventLoop loop, GroupTime time, Meter meter, Consumer<PendingOperation> readmit) {
    this.loop = loop;
    this.time = time;
    this.meter = meter;
    this.readmit = readmit;
    this.waits = new ExpiryWaits(loop, readmit);
  }

  void opened(OpenGroup group) {
    reapers.put(
        group.raft().id().gid(), new Reaper(loop, group.raft(), group.machine(), time, meter));
    roleChanged(group.raft().id().gid());
  }

  void closed(int gid) {
    reapers.remove(gid);
  }

  void roleChanged(int gid) {
    reaper(gid).ifPresent(Reaper::wake);
  }

  /** The group's time. If it is empty, the call waits and is admitted again. */
  Optional<Now> timeFor(OpenGroup group, PendingOperation operation) {
    Optional<Now> now = time.now(group.raft());
    if (now.isEmpty()) {
      waits.add(group, operation, () -> time.now(group.raft()).isPresent());
    }
    return now;
  }

  /**
   * Proposes the removal of keys that may be due, ahead of a command that depends on them and
   * carries no time.
   *
   * @return false if the call was answered, or waits and is admitted again
   */
  boolean clear(OpenGroup group, PendingOperation operation) {
    return !group.machine().hasDeadlines()
        || keysOf(operation.request()).stream().allMatch(key -> clear(group, operation, key));
  }

  private boolean clear(OpenGroup group, PendingOperation operation, ByteString key) {
    int shard = KeySlot.shard(key, operation.request().getShardCount());
    ShardTime shardTime = group.machine().shard(shard).tally().time();
    if (!shardTime.hasDeadlines()) {
      return true;
    }
    Optional<Now> now = timeFor(group, operation);
    // SAFETY writes-see-no-due-key: the reaper may be behind
    if (now.isPresent() && shardTime.nextDue() <= now.get().earliest()) {
      group
          .raft()
          .propose(
              KvCommandCodec.encode(new KvCommand.ReapKey(now.get().earliest(), shard, key)),
              result -> {});
      return !operation.request().hasPrepare() || mayLock(group, operation, key, now.get());
    }
    return now.isPresent();
  }

  /** A locked key is not removed, so shared locks that overlap could keep a due key forever. */
  private boolean mayLock(OpenGroup group, PendingOperation operation, ByteString key, Now now) {
    KvCommand.Prepare prepare = TransactionIntake.prepare(operation.request(), now);
    LockIndex locks = group.machine().transactions().index();
    try {
      if (locks.isEmpty()
          || locks.get(prepare.lock()).isPresent()
          || group.machine().reads().deadline(prepare.shard(), key) > now.earliest()) {
        return true;
      }
      if (LockQueues.mayWait(operation)) {
        waits.add(group, operation, () -> true);
      } else {
        operation.complete(TransactionAnswers.LOCKED);
      }
    } catch (StoreDamage damage) {
      operation.complete(Refusals.notLeader(0));
    }
    return false;
  }

  /** Whether a get has found a key that expires. */
  static boolean expires(GetResponse got) {
    return got.getExpiresAtMs() != 0 || got.getLease() != 0;
  }

  /** Answers a linearizable read, or repeats it after the due keys in {@code found} are removed. */
  void answer(OpenGroup group, PendingOperation operation, Outcome found) {
    try {
      if (expires(found.getGet())) {
        answerGet(group, operation, found.getGet());
      } else if (found.hasScan() && hasExpiringRow(found.getScan())) {
        answerScan(group, operation, found.getScan().toBuilder());
      } else if (!found.hasLook() || isLookCurrent(group, operation)) {
        operation.complete(found);
      }
    } catch (StoreDamage damage) {
      operation.complete(Refusals.notLeader(0));
    }
  }

  /** Answers a stale get. The key exists until this replica has applied its removal. */
  void answerStale(OpenGroup group, PendingOperation operation, Outcome found) {
    try {
      GetResponse got = found.getGet();
      operation.complete(
          expires(got) ? withTtl(got, deadline(group, operation, got), time.localMillis()) : found);
    } catch (StoreDamage damage) {
      operation.complete(Refusals.notLeader(0));
    }
  }

  private void answerGet(OpenGroup group, PendingOperation operation, GetResponse got)
      throws StoreDamage {
    long deadline = deadline(group, operation, got);
    Optional<Now> now = timeFor(group, operation);
    if (now.isEmpty()) {
      return;
    }
    // SAFETY gets-see-no-due-key: the reaper may be behind
    if (deadline <= atArrival(operation, now.get())) {
      Operation get = operation.request();
      KvCommand reap =
          new KvCommand.ReapKey(now.get().earliest(), get.getShard(), get.getGet().getKey());
      group.raft().propose(KvCommandCodec.encode(reap), result -> reaped(group, operation, result));
    } else {
      operation.complete(withTtl(got, deadline, now.get().latest()));
    }
  }

  private void reaped(OpenGroup group, PendingOperation operation, ProposeResult<KvResult> result) {
    if (result instanceof ProposeResult.Applied<KvResult> applied
        && applied.result().equals(new KvResult.Reaped(1))) {
      readmit.accept(operation);
    } else {
      waits.add(group, operation, () -> true);
    }
  }

  private void answerScan(OpenGroup group, PendingOperation operation, ScanResponse.Builder page)
      throws StoreDamage {
    long first = ShardTime.NEVER;
    for (KeyValue.Builder row : page.getRowsBuilderList()) {
      if (row.getLease() != 0) {
        int shard = KeySlot.shard(row.getKey(), operation.request().getShardCount());
        row.setExpiresAtMs(group.machine().reads().leaseDeadline(shard, row.getLease()));
      }
      if (row.getExpiresAtMs() != 0) {
        first = Math.min(first, row.getExpiresAtMs());
      }
    }
    if (operation.request().getScan().getCountOnly()) {
      int skipped = page.getRowsCount() - 1;
      KeyValue last = page.getRows(skipped);
      page.clearRows().addRows(last).setSkipped(skipped);
    }
    if (isBefore(group, operation, first)) {
      operation.complete(Outcome.newBuilder().setScan(page).build());
    }
  }

  /**
   * Whether the call arrived before {@code deadline}. If not, it waits for the reaper and is
   * admitted again.
   */
  private boolean isBefore(OpenGroup group, PendingOperation operation, long deadline) {
    Optional<Long> arrival = timeFor(group, operation).map(now -> atArrival(operation, now));
    // SAFETY scans-see-no-due-key: the reaper may be behind
    if (arrival.isPresent() && deadline <= arrival.get()) {
      int gid = group.raft().id().gid();
      waits.add(
          group,
          operation,
          () -> reaper(gid).map(reaper -> reaper.catchUp(arrival.get())).orElse(true));
      return false;
    }
    return arrival.isPresent();
  }

  /** A read that went by the current time could be repeated forever while keys keep expiring. */
  private long atArrival(PendingOperation operation, Now now) {
    return now.earliest() - (loop.nanoTime() - operation.arrivedNanos()) / MILLI_NANOS;
  }

  /** The look has just fetched its rows, in this step. */
  private boolean isLookCurrent(OpenGroup group, PendingOperation operation) throws StoreDamage {
    long first = ShardTime.NEVER;
    for (ByteString key : keysOf(operation.request())) {
      int shard = KeySlot.shard(key, operation.request().getShardCount());
      ShardState state = group.machine().shard(shard);
      if (state.phase().serves() && state.tally().time().hasDeadlines()) {
        first = Math.min(first, group.machine().reads().deadline(shard, key));
      }
    }
    return first == ShardTime.NEVER || isBefore(group, operation, first);
  }

  private static Collection<ByteString> keysOf(Operation request) {
    return TransactionIntake.covers(request)
        ? TransactionLimits.keys(TransactionIntake.request(request))
        : List.of(Intake.keyOf(request));
  }

  private Optional<Reaper> reaper(int gid) {
    return Optional.ofNullable(reapers.get(gid));
  }

  private static boolean hasExpiringRow(ScanResponse page) {
    return page.getRowsList().stream()
        .anyMatch(row -> row.getExpiresAtMs() != 0 || row.getLease() != 0);
  }

  private static long deadline(OpenGroup group, PendingOperation operation, GetResponse got)
      throws StoreDamage {
    return got.getLease() == 0
        ? got.getExpiresAtMs()
        : group.machine().reads().leaseDeadline(operation.request().getShard(), got.getLease());
  }

  private static Outcome withTtl(GetResponse got, long deadline, long now) {
    return Outcome.newBuilder()
        .setGet(got.toBuilder().setExpiresAtMs(deadline).setTtlMs(Math.max(1, deadline - now)))
        .build();
  }
}
