package io.flotilla.deploy.backup;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.backup.ArchiveJob;
import io.flotilla.copies.backup.BackupJob;
import io.flotilla.copies.backup.BackupSeries;
import io.flotilla.copies.storage.Place;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.SignalStop;
import io.flotilla.deploy.command.Successor;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the archiver until it is stopped, and reports its progress to the cluster. */
@Command(
    name = "archive",
    header = "Archive changes for point-in-time recovery.",
    description = {
      "Continuously archive every change next to the backups in TARGET, for point-in-time"
          + " recovery with 'ctl restore --to'.",
      "",
      "The command runs until you stop it, and resumes where it left off. It takes a backup"
          + " if TARGET has none, and after any gap in the archive. It deletes the changes that"
          + " are older than the oldest backup. It waits while another cluster has replaced this one."
    })
public final class ArchiveCommand extends ClientCommand implements ArchiveJob.Listener {
  private static final Duration REPORT_PAUSE = Duration.ofSeconds(30);

  /** A node that does not answer must not hold the archive up. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration WAIT_PAUSE = Duration.ofSeconds(5);
  private static final Set<Code> NOT_YET =
      EnumSet.of(Code.UNAVAILABLE, Code.UNAUTHENTICATED, Code.PERMISSION_DENIED);

  @Option(
      names = "--wait",
      description =
          "Warn and retry while the cluster is unreachable or rejects the credentials, as"
              + " it does before init. Once TARGET has a backup, a rejection that outlasts"
              + " --timeout ends the command.")
  private boolean waits;

  @Option(
      names = "--interval",
      converter = Converters.Span.class,
      paramLabel = "DURATION",
      description = "Interval between restore points (default: 10s).")
  private Duration interval = FeedSpec.INTERVAL_DEFAULT;

  @Mixin private EncodingOptions encoding = new EncodingOptions();

  @Parameters(
      paramLabel = "TARGET",
      description = "Directory or s3://BUCKET/PATH, as for 'ctl backup --into'.")
  private String target = "";

  private long reportDueNanos = System.nanoTime();

  /** Since when the cluster has denied each try. */
  private OptionalLong deniedNanos = OptionalLong.empty();

  public ArchiveCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    FeedSpec spec = FeedSpec.all().every(interval);
    if (spec.problem().isPresent()) {
      throw CommandFailure.usage("--interval: %s", spec.problem().get());
    }
    Place series = encoding.place(target, shell());
    try (SignalStop signals = new SignalStop(shell(), () -> {})) {
      if (!isShared()) {
        signals.arm();
      }
      archiveWhenAdmitted(client, series);
    } catch (IOException failure) {
      throwUnlessInterrupted(Failures.ofReader(failure));
    } catch (CommandFailure | CopyFailure | FlotillaException failure) {
      throwUnlessInterrupted(failure);
    }
    return Exit.DONE;
  }

  /**
   * A new cluster is silent until its init, and gets the user of its backups a little later. Once
   * there is a backup, a lasting denial is no such start. A process that went on would look well to
   * its supervisor while it saves nothing.
   */
  private void archiveWhenAdmitted(FlotillaClient client, Place series) throws IOException {
    while (true) {
      try {
        archive(client, series);
        return;
      } catch (FlotillaException failure) {
        if (!waits || !NOT_YET.contains(failure.code())) {
          throw failure;
        }
        if (isDeniedTooLong(failure) && !BackupSeries.names(series).isEmpty()) {
          throw failure;
        }
        shell().warn("waiting for the cluster: " + Reasons.of(failure));
        Await.pause(WAIT_PAUSE.toMillis());
      }
    }
  }

  private boolean isDeniedTooLong(FlotillaException failure) {
    long now = System.nanoTime();
    deniedNanos =
        failure.isDenial() ? OptionalLong.of(deniedNanos.orElse(now)) : OptionalLong.empty();
    return now - deniedNanos.orElse(now) >= timeout().toNanos();
  }

  private void archive(FlotillaClient client, Place series) throws IOException {
    // The job would try a wrong address of the cluster or of the store again and again.
    String cluster = await(client.admin().status()).getCluster();
    series.storage().list();
    BackupJob job = new BackupJob(client, new ShellSeams(shell()), timeout());
    Supplier<Optional<String>> successor =
        () -> Successor.of(client, tls(), timeout()).map(Successor::line);
    new ArchiveJob(job, series, cluster, interval, successor, this).run();
  }

  /** A drill stops the command by interrupting its thread. */
  private static void throwUnlessInterrupted(RuntimeException failure) {
    if (!Thread.currentThread().isInterrupted()) {
      throw failure;
    }
  }

  @Override
  public void backedUp(Cut cut) {
    BackupNotice.send(endpoints(), tls(), REPORT_TIMEOUT, cut.time());
  }

  @Override
  public void archived(Cut cut) {
    deniedNanos = OptionalLong.empty();
    if (System.nanoTime() - reportDueNanos >= 0) {
      BackupNotice.sendArchived(endpoints(), tls(), REPORT_TIMEOUT, cut.time());
      reportDueNanos = System.nanoTime() + REPORT_PAUSE.toNanos();
    }
  }
}
