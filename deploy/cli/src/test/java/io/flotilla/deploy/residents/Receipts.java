package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.IdempotencyKey;
import java.util.ArrayList;
import java.util.List;

/** Does one idempotent job in each round. After a retry of all jobs, each is done exactly once. */
final class Receipts implements Resident {
  private static final String DONE = Home.PREFIX + "receipts/done";

  private final List<String> jobs = new ArrayList<>();

  @Override
  public void work(Home home, int round) {
    jobs.add("job" + round);
    assertThat(run(home, jobs.getLast())).as("a new job runs").isTrue();
  }

  @Override
  public Fate judge(Home home) {
    jobs.forEach(job -> run(home, job));
    List<String> done = home.store().get(DONE).orElse("").lines().toList();
    assertThat(done).as("the jobs that are done").doesNotHaveDuplicates();
    return jobs.retainAll(done) ? Fate.OUTLIVING : Fate.KEPT;
  }

  private static boolean run(Home home, String job) {
    return home.store()
        .runAtomically(
            IdempotencyKey.of(job), tx -> tx.put(DONE, tx.get(DONE).orElse("") + job + "\n"));
  }
}
