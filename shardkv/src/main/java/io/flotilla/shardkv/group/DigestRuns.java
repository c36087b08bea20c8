package io.flotilla.shardkv.group;

import io.flotilla.shardkv.store.StoreDamage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/** This replica's most recent digest runs. On the group's loop. */
final class DigestRuns {
  /** Runs kept. A further run evicts the oldest. */
  private static final int RUNS_MAX = 4;

  private final ArrayDeque<DigestRun> runs = new ArrayDeque<>();

  Optional<DigestRun> find(long id) {
    return runs.stream().filter(run -> run.id() == id).findFirst();
  }

  KvResult.Digested step(ShardStates states, ShardRows rows, KvCommand.Digest step, long index)
      throws StoreDamage {
    return find(step.run())
        .orElseGet(() -> begin(step.run()))
        .step(states, rows, step.from(), index);
  }

  /** The digests of complete runs, for comparison with other replicas. */
  List<ChainPoint> points() {
    return runs.stream()
        .filter(run -> run.isDone() && run.isWhole())
        .map(DigestRun::point)
        .toList();
  }

  /** Drops all runs, because the state was replaced. */
  void forget() {
    runs.clear();
  }

  private DigestRun begin(long id) {
    DigestRun run = new DigestRun(id);
    runs.add(run);
    if (runs.size() > RUNS_MAX) {
      runs.remove();
    }
    return run;
  }
}
