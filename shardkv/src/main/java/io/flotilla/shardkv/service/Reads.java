package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.ReadResult;
import io.flotilla.shardkv.rules.ShardState;
import io.flotilla.shardkv.store.KvStore;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;
import java.util.function.Consumer;

/** Serves gets and scans from the local replicas, at each consistency level. Owned by the loop. */
final class Reads {
  private final EventLoop loop;
  private final ShardGate gate;
  private final Traffic traffic;
  private final Scans scans;

  Reads(EventLoop loop, ShardGate gate, Traffic traffic) {
    this.loop = loop;
    this.gate = gate;
    this.traffic = traffic;
    this.scans = new Scans(loop, traffic);
  }

  /**
   * Reads under the lease, or else at a read index. Scans never use the lease. They may be long,
   * and the read-index path bounds the work per turn.
   */
  void readOnLeader(OpenGroup group, PendingOperation operation) {
    if (operation.request().hasGet() && group.raft().holdsLease()) {
      get(group, operation, true);
    } else {
      readByIndex(group, operation);
    }
  }

  /** Reads from any replica whose applied state serves the shard. */
  void getStale(OpenGroup group, PendingOperation operation) {
    ShardState state = group.machine().shard(operation.request().getShard());
    if (!group.machine().isOpen()) {
      operation.complete(Refusals.notLeader(0));
    } else if (state.phase().serves()) {
      lookUp(group, operation.request(), operation::complete);
    } else {
      operation.complete(Refusals.wrongOwner(state.forward()));
    }
  }

  /**
   * Serves a linearizable get on any replica. The answer is empty if the get must go to the leader.
   */
  void getOnFollower(OpenGroup group, Operation get, Consumer<Optional<Outcome>> answer) {
    group
        .raft()
        .readAnywhere(
            result -> {
              // SAFETY follower-reads-own: ownership as of the index that the leader has named
              boolean isServed =
                  result instanceof ReadResult.Ready
                      && group.machine().shard(get.getShard()).phase().serves();
              if (isServed) {
                traffic.count(get.getShard());
                lookUp(group, get, found -> answer.accept(Optional.of(found)));
              } else {
                answer.accept(Optional.empty());
              }
            });
  }

  private void readByIndex(OpenGroup group, PendingOperation operation) {
    group.raft().readIndex(result -> confirmed(group, operation, result));
    operation.joined(group.raft().readRound());
  }

  private void confirmed(OpenGroup group, PendingOperation operation, ReadResult result) {
    if (result instanceof ReadResult.NotLeader refused) {
      operation.complete(Refusals.notLeader(refused.leader()));
    } else if (result instanceof ReadResult.Busy) {
      operation.complete(Refusals.busy());
    } else if (operation.isOver(loop.nanoTime())) {
      operation.complete(Refusals.outOfTime());
    } else if (operation.request().hasScan()) {
      scans.read(group, operation, found -> recheck(group, operation, false, found));
    } else if (gate.pass(group, operation)) {
      get(group, operation, false);
    }
  }

  /**
   * @param isByLease whether the leader's lease allowed this read
   */
  private void get(OpenGroup group, PendingOperation operation, boolean isByLease) {
    lookUp(group, operation.request(), found -> recheck(group, operation, isByLease, found));
  }

  /** Rechecks the lease, leadership and ownership, which may have changed during the read. */
  private void recheck(
      OpenGroup group, PendingOperation operation, boolean isByLease, Outcome found) {
    // SAFETY lease-is-looked-at-last: the process may have paused since the first check
    if (isByLease && !group.raft().holdsLease()) {
      readByIndex(group, operation);
      return;
    }
    if (!group.isLedHere()) {
      operation.complete(Refusals.notLeader(group.raft().status().leader()));
      // SAFETY row-of-an-owned-shard: the shard may have left while the row was read from files
    } else if (gate.pass(group, operation)) {
      operation.complete(found);
    }
  }

  /** Answers with the row as of this call, possibly later if it must be read from a file. */
  private static void lookUp(OpenGroup group, Operation get, Consumer<Outcome> answer) {
    KvStore.RowReader reader =
        new KvStore.RowReader() {
          @Override
          public void found(Optional<Row> row) {
            answer.accept(Answers.got(row.filter(any -> !any.isTombstone())));
          }

          @Override
          public void lost() {
            answer.accept(Refusals.notLeader(0));
          }
        };
    if (!group.machine().reads().read(get.getShard(), get.getGet().getKey(), reader)) {
      answer.accept(Refusals.busy());
    }
  }
}
