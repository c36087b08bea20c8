package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.copies.SimProcess;
import io.flotilla.bench.simulation.copies.SimStore;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.archive.RestorePoint;
import io.flotilla.copies.backup.ArchiveJob;
import io.flotilla.copies.backup.BackupJob;
import io.flotilla.copies.backup.BackupSeries;
import io.flotilla.copies.restore.Restore;
import io.flotilla.copies.storage.Place;
import io.flotilla.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A series of backups in a simulated bucket, and the commands that write and restore it. */
final class Backups implements ArchiveJob.Listener {
  private static final Duration BETWEEN_CUTS = Duration.ofSeconds(1);

  private final SimStore bucket;
  private final List<Cut> archived = new ArrayList<>();

  Backups(Simulation simulation) {
    bucket = new SimStore(simulation, simulation.random("bucket"), true);
  }

  void take(SimSite site) {
    SimProcess process = site.process();
    BackupJob job = new BackupJob(client(site, process), process, Site.DEADLINE);
    finish(site, process, () -> job.addTo(bucket.series(process), Optional.empty()));
  }

  /**
   * Takes a backup, and archives all later changes. Restores go to the archive's end from now on.
   *
   * @return ends the archive, once it has all that was acknowledged
   */
  Runnable archive(SimSite site) {
    take(site);
    SimProcess process = site.process();
    BackupJob job = new BackupJob(client(site, process), process, Site.DEADLINE);
    ArchiveJob archiver =
        new ArchiveJob(
            job, bucket.series(process), site.cluster.id(), BETWEEN_CUTS, Optional::empty, this);
    process.start(archiver::run, () -> {});
    return () -> {
      long now = site.cluster.trueMillis();
      site.until(
          "a later cut is archived",
          () -> !archived.isEmpty() && archived.getLast().time().toEpochMilli() > now);
      process.kill();
    };
  }

  @Override
  public void backedUp(Cut cut) {}

  @Override
  public void archived(Cut cut) {
    archived.add(cut);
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
    Place series = bucket.series(process);
    return finish(
        site,
        process,
        archived.isEmpty()
            ? () -> command.run(BackupSeries.choose(series), Restore.Sequel.NONE)
            : () -> command.to(RestorePoint.LATEST, series));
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
