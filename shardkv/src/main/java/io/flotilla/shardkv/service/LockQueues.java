package io.flotilla.shardkv.service;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.RaftGroup;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.KvCommand;
import io.flotilla.shardkv.rules.KvResult;
import io.flotilla.shardkv.rules.Now;
import io.flotilla.shardkv.rules.txn.Lock;
import io.flotilla.shardkv.rules.txn.LockIndex;
import io.flotilla.shardkv.rules.txn.Part;
import io.flotilla.shardkv.rules.txn.Step;
import io.flotilla.shardkv.service.ParkedCalls.Place;
import io.flotilla.shardkv.service.message.Refusals;
import io.flotilla.shardkv.service.message.TransactionAnswers;
import io.flotilla.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Holds writes that a lock would refuse, in one queue for each shard. When the shard's locks
 * change, its calls are admitted again in order. A prepare also yields to the calls ahead of it, so
 * that new locks cannot starve them.
 *
 * <p>This only orders proposals. The rules check the locks again. Owned by the loop.
 */
public final class LockQueues {
  /** Queues are also looked at on a timer, for leaders that step down and shards that leave. */
  private static final long REVIEW_NANOS = 100_000_000;

  /** A decide over several shards aborts after so many queues, or locks could alternate forever. */
  private static final int QUEUES_MAX = 3;

  private final EventLoop loop;
  private final Meter meter;
  private final Writes.Admission admission;
  private final ExpiryGate expiry;
  private final ParkedCalls parked;
  private final TreeMap<Place, KeyUses> queued = new TreeMap<>();
  private final TreeSet<Place> changed = new TreeSet<>();

  /** The keys of prepares that are proposed but not applied. */
  private final KeyUses locking = new KeyUses();

  /**
   * Locks whose resolve is proposed. A call proposed now is applied after it, which saves a round.
   */
  private final TreeSet<Lock.Id> resolving = new TreeSet<>();

  private boolean isReviewing;

  LockQueues(EventLoop loop, Meter meter, Writes.Admission admission, ExpiryGate expiry) {
    this.expiry = expiry;
    this.loop = loop;
    this.meter = meter;
    this.admission = admission;
    this.parked = new ParkedCalls(loop);
  }

  /** Proposes steps, and behind them the calls that waited for their locks. */
  public void settle(
      OpenGroup group, KvCommand.Settle settle, RaftGroup.ProposeCallback<KvResult> then) {
    List<Lock.Id> freed = new ArrayList<>();
    for (Step step : settle.steps()) {
      if (step instanceof Step.Resolve resolve) {
        freed.add(resolve.lock());
      }
    }
    resolving.addAll(freed);
    group
        .raft()
        .propose(
            KvCommandCodec.encode(expiry.dated(group, Now.UNKNOWN, settle)),
            result -> {
              freed.forEach(resolving::remove);
              then.onResult(result);
            });
    freed.stream().map(lock -> place(group, lock.shard())).distinct().forEach(this::release);
  }

  /** Whether a transaction's call may wait for a lock. */
  static boolean mayWait(PendingOperation operation) {
    Operation request = operation.request();
    return request.getPrepare().getMayWait()
        || (request.getDecide().getMayWait() && operation.lockQueues() <= QUEUES_MAX);
  }

  /** Returns true if the command may be proposed. Otherwise the call was queued or answered. */
  boolean pass(OpenGroup group, PendingOperation operation, KvCommand command) {
    LockIndex locks = group.machine().transactions().index();
    if (locks.isEmpty() && locking.isEmpty() && queued.isEmpty()) {
      return true;
    }
    boolean isPrepare = command instanceof KvCommand.Prepare;
    List<Part.Claim> claims = claims(command, locks);
    for (Part.Claim claim : claims) {
      Place place = place(group, claim.key().shard());
      if (isLocked(locks, claim) || (isPrepare && isAwaited(place, claim))) {
        if (isPrepare && !mayWait(operation)) {
          operation.complete(TransactionAnswers.LOCKED);
        } else {
          enqueue(place, operation, claims);
        }
        return false;
      }
    }
    return true;
  }

  /** Treats the keys of a prepare as locked until the result is run. */
  Runnable reserve(OpenGroup group, KvCommand.Prepare prepare) {
    List<Part.Claim> claims = prepare.part().claims();
    claims.forEach(locking::add);
    return () -> {
      claims.forEach(locking::remove);
      changed(group, prepare.shard());
    };
  }

  /** The locks of a shard have changed. */
  void changed(OpenGroup group, int shard) {
    Place place = place(group, shard);
    if (queued.containsKey(place) && changed.add(place)) {
      loop.execute(
          () -> {
            changed.remove(place);
            release(place);
          });
    }
  }

  /** The uses of keys for which a command waits. */
  private static List<Part.Claim> claims(KvCommand command, LockIndex locks) {
    if (command instanceof KvCommand.Mutate mutate) {
      return List.of(new Part.Claim(new Part.Key(mutate.shard(), mutate.key()), true));
    }
    if (command instanceof KvCommand.Prepare prepare && locks.get(prepare.lock()).isEmpty()) {
      return prepare.part().claims();
    }
    return command instanceof KvCommand.Decide decide && decide.mayWait()
        ? decide.part().claims()
        : List.of();
  }

  private boolean isLocked(LockIndex locks, Part.Claim claim) {
    for (Lock lock : locks.blocking(claim)) {
      if (!resolving.contains(lock.id())) {
        return true;
      }
    }
    return locking.conflicts(claim);
  }

  private boolean isAwaited(Place place, Part.Claim claim) {
    KeyUses ahead = queued.get(place);
    return ahead != null && ahead.conflicts(claim);
  }

  private void enqueue(Place place, PendingOperation operation, List<Part.Claim> claims) {
    if (!parked.park(place.gid(), place.shard(), operation)) {
      operation.complete(Refusals.busy());
      return;
    }
    if (operation.lockQueues() == 0) {
      meter.count("flotilla_txn_lock_waits_total", 1);
    }
    operation.queuedAt(place.shard());
    claims.forEach(queued.computeIfAbsent(place, any -> new KeyUses())::add);
    if (!isReviewing) {
      isReviewing = true;
      loop.schedule(REVIEW_NANOS, this::review);
    }
  }

  private void review() {
    isReviewing = false;
    List.copyOf(queued.keySet()).forEach(this::release);
  }

  private void release(Place place) {
    queued.remove(place);
    parked.take(place.gid(), place.shard()).forEach(operation -> admission.admit(operation, false));
  }

  private static Place place(OpenGroup group, int shard) {
    return new Place(group.raft().id().gid(), shard);
  }
}
