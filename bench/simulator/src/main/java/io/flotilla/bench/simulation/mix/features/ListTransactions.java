package io.flotilla.bench.simulation.mix.features;

import io.flotilla.bench.simulation.cluster.MoveTap;
import io.flotilla.bench.simulation.mix.Activity;
import io.flotilla.bench.simulation.mix.Run;
import io.flotilla.bench.simulation.model.ReferenceModel;
import io.flotilla.bench.simulation.workload.TransactionWorkload;
import java.util.Optional;

/** The {@link TransactionWorkload}, whose history is judged without a look into the replicas. */
final class ListTransactions implements Activity {
  private Optional<TransactionWorkload> lists = Optional.empty();

  @Override
  public void start(Run run, long nanos) {
    TransactionWorkload load =
        new TransactionWorkload(run.cluster, run.recorder, run.exclusions.clients());
    run.cluster.tap(new MoveTap(load::chase, load::freezing));
    load.start(nanos);
    lists = Optional.of(load);
  }

  @Override
  public void finish(Run run) {
    lists.orElseThrow().awaitCalls();
    // First, because the leaders must remove locks that no client meets.
    run.liveness.awaitNoTransactions();
    lists.orElseThrow().finish();
  }

  @Override
  public void judge(Run run, ReferenceModel model) {
    run.reached("transaction on lists", run.recorder.transactions());
    run.reached("view of all lists", lists.orElseThrow().views());
  }
}
