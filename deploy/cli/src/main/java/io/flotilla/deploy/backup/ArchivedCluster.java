package io.flotilla.deploy.backup;

import com.google.common.collect.Comparators;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.deploy.archive.Archiver;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.storage.Place;
import io.flotilla.deploy.storage.StoreFailure;
import io.flotilla.v1.UserList;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A running cluster and its series of backups, as the archiver needs them. One thread. */
final class ArchivedCluster implements Archiver.Source {
  /** The archive goes on without the controller, which has the users and the map. */
  private static final long CONTROLLER_SECONDS = 3;

  private static final Duration BACKUP_PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration BACKUP_PAUSE_MAX = Duration.ofMinutes(15);

  private final BackupJob job;
  private final Place series;
  private final String cluster;
  private final FeedSpec spec;
  private final Runnable onBackup;
  private final Consumer<Cut> onCut;
  private Duration backupPause = Duration.ZERO;
  private long highestEpoch;

  ArchivedCluster(
      BackupJob job,
      Place series,
      String cluster,
      FeedSpec spec,
      Runnable onBackup,
      Consumer<Cut> onCut) {
    this.job = job;
    this.series = series;
    this.cluster = cluster;
    this.spec = spec;
    this.onBackup = onBackup;
    this.onCut = onCut;
  }

  @Override
  public String cluster() {
    return cluster;
  }

  @Override
  public List<Cut> backups() throws IOException {
    return List.copyOf(BackupSeries.byCut(series).keySet());
  }

  /** While no piece follows them, backups come ever more slowly, so that they fill no disk. */
  @Override
  public Cut backUp() throws IOException {
    Await.pause(backupPause.toMillis());
    // Without a cut, the backup would be marked and of no use.
    Await.end(job.client().cut());
    backupPause =
        Comparators.min(backupPause.multipliedBy(2).plus(BACKUP_PAUSE_MIN), BACKUP_PAUSE_MAX);
    SavedBackup saved;
    try {
      saved = job.addTo(series, Optional.empty());
    } catch (CommandFailure failure) {
      throw new StoreFailure(failure.exit(), Reasons.of(failure));
    }
    if (saved.cut().isEmpty()) {
      throw new StoreFailure(Exit.UNAVAILABLE, saved + ": " + saved.flaw().orElseThrow());
    }
    onBackup.run();
    return saved.cut().get();
  }

  @Override
  public Feed feed(Cut from) {
    Feed feed = Await.end(job.client().feedWithLockKeys(spec.from(from.token())));
    if (!feed.isDurable()) {
      job.shell()
          .warn(
              "the nodes keep their changes only in memory, so a restart can leave a gap in the"
                  + " archive; set feed.history-size");
    }
    return feed;
  }

  @Override
  public Optional<UserList> users() {
    return ifAnswered(job.client().admin().exportUsers());
  }

  @Override
  public long highestEpoch() {
    ifAnswered(job.client().admin().query(-1))
        .ifPresent(
            map -> {
              for (int shard = 0; shard < map.shardCount(); shard++) {
                highestEpoch = Math.max(highestEpoch, map.shard(shard).epoch());
              }
            });
    return highestEpoch;
  }

  @Override
  public void archived(Cut cut) {
    backupPause = Duration.ZERO;
    onCut.accept(cut);
  }

  private static <T> Optional<T> ifAnswered(CompletableFuture<T> call) {
    return Await.end(
        call.thenApply(Optional::of)
            .orTimeout(CONTROLLER_SECONDS, TimeUnit.SECONDS)
            .exceptionally(failure -> Optional.empty()));
  }
}
