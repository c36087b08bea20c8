package io.flotilla.shardkv.digest;

import io.flotilla.shardkv.rules.ShardRows;
import io.flotilla.shardkv.rules.ShardStates;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.store.row.CheckedDirectory;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/** This replica's most recent digest runs. On the group's loop. */
public final class DigestRuns {
  /** Runs kept. A further run evicts the oldest. */
  private static final int RUNS_MAX = 4;

  private final ArrayDeque<DigestRun> runs = new ArrayDeque<>();

  public Optional<DigestRun> find(long id) {
    return runs.stream().filter(run -> run.id() == id).findFirst();
  }

  public KvResult.Digested step(
      ShardStates states,
      ShardRows rows,
      CheckedDirectory directory,
      KvCommand.Digest step,
      long index)
      throws StoreDamage {
    DigestRun run = find(step.run()).orElseGet(() -> begin(step.run()));
    KvResult.Digested result = run.step(states, rows, step.from(), index);
    run.checkDirectory(directory);
    return result;
  }

  /** The digests of complete runs, for comparison with other replicas. */
  public List<ChainPoint> points() {
    return runs.stream()
        .filter(run -> run.isDone() && run.isWhole())
        .map(DigestRun::point)
        .toList();
  }

  /** Drops all runs, because the state was replaced. */
  public void forget() {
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
