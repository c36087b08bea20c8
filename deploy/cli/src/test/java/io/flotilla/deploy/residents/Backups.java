package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.copies.SimProcess;
import io.flotilla.bench.simulation.copies.SimStore;
import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.backup.BackupJob;
import io.flotilla.copies.backup.BackupSeries;
import io.flotilla.copies.restore.Restore;
import io.flotilla.sim.Simulation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A series of backups in a simulated bucket, and the commands that write and restore it. */
final class Backups {
  private final SimStore bucket;

  Backups(Simulation simulation) {
    bucket = new SimStore(simulation, simulation.random("bucket"), true);
  }

  void take(SimSite site) {
    SimProcess process = site.process();
    BackupJob job = new BackupJob(client(site, process), process, Site.DEADLINE);
    finish(site, process, () -> job.addTo(bucket.series(process), Optional.empty()));
  }

  void restore(SimSite site, Restore.Options options) {
    assertThat(restoreWithin(Long.MAX_VALUE, site, options)).as("the restore ends").isTrue();
  }

  /** Kills a restore that waits so often from its first write on. Returns false if it did. */
  boolean restoreWithin(long waits, SimSite site, Restore.Options options) {
    SimProcess process = site.process();
    Restore command = new Restore(client(site, process), process, options);
    command.observe(touched -> {
      if (touched.isEmpty()) {
        process.killAfter(waits);
      }
    });
    return finish(
        site,
        process,
        () -> command.run(BackupSeries.choose(bucket.series(process)), Restore.Sequel.NONE));
  }

  private static boolean finish(SimSite site, SimProcess process, SimProcess.Work work) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    process.start(work, () -> hasEnded.set(true));
    site.until("the command ends", () -> !process.isRunning());
    process.failure().ifPresent(failure -> site.await(CompletableFuture.failedFuture(failure)));
    return hasEnded.get();
  }

  private static FlotillaClient client(SimSite site, SimProcess process) {
    return site.cluster.client(process.name(), Site.DEADLINE);
  }
}
