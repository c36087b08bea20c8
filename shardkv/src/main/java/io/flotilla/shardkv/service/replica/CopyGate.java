package io.flotilla.shardkv.service.replica;

import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.ExpectedChanges;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.service.call.Admission;
import io.flotilla.shardkv.service.call.PendingOperation;
import io.flotilla.shardkv.service.queue.WaitQueue;
import io.flotilla.shardkv.service.queue.WaitingCall;
import io.flotilla.shardkv.service.queue.WaitingRoom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Keeps the writes to each shard that leaves one group within that shard's {@link CopyShare}. It is
 * the last gate, because it counts what is proposed. Owned by the loop.
 */
public final class CopyGate {
  private final EventLoop loop;
  private final KvMachine machine;
  private final BooleanSupplier isLeader;
  private final WaitQueue waits;
  private final Alarm release;
  private final TreeMap<Integer, CopyShare> shares = new TreeMap<>();

  /** A prepare may be proposed before an export begins, and still write during it. */
  private final Map<PendingOperation, KvCommand> prepares = new LinkedHashMap<>();

  private boolean isReleasing;

  CopyGate(WaitingRoom room, KvMachine machine, BooleanSupplier isLeader) {
    this.loop = room.loop();
    this.machine = machine;
    this.isLeader = isLeader;
    this.waits = room.queue(WaitingRoom.Reason.MOVE);
    this.release = new Alarm(loop, this::release);
    machine
        .listeners()
        .onShard((shard, _, after) -> {
          if (after.phase() != Phase.EXPORTING && shares.containsKey(shard)) {
            shares.remove(shard).end();
          }
        });
    machine
        .listeners()
        .onTransactions(shard -> {
          if (shares.containsKey(shard)) {
            share(shard).locksChanged();
          }
        });
  }

  /** The share of a shard that this leader exports. */
  public CopyShare share(int shard) {
    return shares.computeIfAbsent(shard, this::newShare);
  }

  /**
   * Begins to count the writes of a shard whose export is about to be proposed. Returns false while
   * its transactions alone could overflow the log. New ones wait meanwhile.
   */
  public boolean expectExport(int shard) {
    if (machine.shard(shard).phase() != Phase.SERVING) {
      return true;
    }
    share(shard).advanced(0);
    return share(shard).mayBegin();
  }

  /**
   * Returns true if the command may be proposed; {@link #ended} must follow. Otherwise the call was
   * refused, or is admitted again later.
   */
  public boolean pass(PendingOperation operation, KvCommand command, Admission admission) {
    if (!shares.isEmpty()) {
      for (Map.Entry<Integer, CopyShare> each : shares.entrySet()) {
        ExpectedChanges changes = each.getValue().expected(command);
        if (mustWait(each.getValue(), changes)) {
          hold(each.getKey(), operation, changes, admission);
          return false;
        }
      }
      shares.values().forEach(share -> share.began(operation, share.expected(command)));
    }
    if (command instanceof KvCommand.Prepare) {
      prepares.put(operation, command);
    }
    return true;
  }

  /** Whether a read must wait before it has a due key removed. It needs no turn, only room. */
  public boolean wouldOverflow(KvCommand.ReapKey reap) {
    CopyShare share = shares.get(reap.shard());
    return share != null && share.isBinding() && !share.fits(share.expected(reap));
  }

  /** The proposal of a write has a result. The replica may be in the middle of a change. */
  public void ended(PendingOperation operation) {
    if (operation.request().hasPrepare()) {
      prepares.remove(operation);
    }
    if (!shares.isEmpty()) {
      shares.values().forEach(share -> share.ended(operation));
      releaseSoon();
    }
  }

  private CopyShare newShare(int shard) {
    CopyShare share = new CopyShare(loop, machine, shard, this::releaseSoon);
    prepares.forEach((operation, prepare) -> share.began(operation, share.expected(prepare)));
    return share;
  }

  private boolean mustWait(CopyShare share, ExpectedChanges changes) {
    return changes.keys() > 0
        && share.isBinding()
        && (!share.hasRoom(changes) || (share.isAwaited() && !isReleasing));
  }

  private void hold(
      int shard, PendingOperation operation, ExpectedChanges changes, Admission admission) {
    CopyShare share = share(shard);
    waits
        .hold(
            shard,
            WaitingCall.of(operation),
            () -> !isLeader.getAsBoolean() || !share.isBinding(),
            () -> admission.admit(operation, false))
        .ifPresent(entry -> share.enqueue(entry, changes));
  }

  private void releaseSoon() {
    if (shares.values().stream().anyMatch(share -> share.isAwaited() || share.isOver())) {
      release.ringWithin(0);
    }
  }

  private void release() {
    shares.values().removeIf(CopyShare::isOver);
    isReleasing = true;
    List.copyOf(shares.values()).forEach(CopyShare::release);
    isReleasing = false;
  }
}
