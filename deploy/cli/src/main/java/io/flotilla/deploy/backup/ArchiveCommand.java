package io.flotilla.deploy.backup;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.deploy.archive.Archiver;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.SignalStop;
import io.flotilla.deploy.storage.EncodingOptions;
import io.flotilla.deploy.storage.Place;
import io.flotilla.deploy.storage.StoreFailure;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the archiver, and starts it again after each failure that may pass. */
@Command(
    name = "archive",
    description =
        "Keep every change beside the backups in TARGET, so that ctl restore --to can go to any"
            + " time. It runs until it is stopped, and goes on where it was. It takes a backup if"
            + " there is none, and after a gap. It deletes the changes before the oldest backup.")
public final class ArchiveCommand extends ClientCommand {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
  private static final Duration REPORT_PAUSE = Duration.ofSeconds(30);

  /** A node that does not answer must not hold the archive up. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);

  @Option(
      names = "--interval",
      converter = Converters.Span.class,
      paramLabel = "DURATION",
      description = "The time between two moments that can be restored (default 10s).")
  private Duration interval = FeedSpec.INTERVAL_DEFAULT;

  @Mixin private EncodingOptions encoding = new EncodingOptions();

  @Parameters(
      paramLabel = "TARGET",
      description = "A directory or s3://BUCKET/PATH, as for ctl backup --into.")
  private String target = "";

  private long reportDueNanos = System.nanoTime();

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
      // A wrong address of the cluster or of the store ends the command, and is not retried.
      String cluster = await(client.admin().status()).getCluster();
      series.storage().list();
      BackupJob job = new BackupJob(client, shell(), timeout());
      Archiver.Source source =
          new ArchivedCluster(
              job,
              series,
              cluster,
              spec,
              () -> BackupNotice.send(endpoints(), tls(), REPORT_TIMEOUT),
              this::report);
      while (runsUntilPassingFailure(new Archiver(source, series, interval, shell()))) {
        Await.pause(RETRY_PAUSE.toMillis());
      }
    } catch (IOException failure) {
      throw StoredFile.failure(failure);
    } catch (CommandFailure failure) {
      if (!Thread.currentThread().isInterrupted()) {
        throw failure;
      }
    }
    return Exit.DONE;
  }

  /** Returns false if the thread was interrupted, which is how a drill stops the command. */
  private boolean runsUntilPassingFailure(Archiver archiver) throws IOException {
    try {
      archiver.run();
    } catch (FlotillaException | IOException failure) {
      if (Thread.currentThread().isInterrupted()) {
        return false;
      }
      if (!mayPass(failure)) {
        throw failure;
      }
      shell().warn(Reasons.of(failure) + "; trying again");
    }
    return true;
  }

  private static boolean mayPass(Exception failure) {
    return failure instanceof FlotillaException known
        ? Exit.of(known.code()) == Exit.UNAVAILABLE
            && known.code() != FlotillaException.Code.UNSUPPORTED
        : failure instanceof StoreFailure store && store.exit() == Exit.UNAVAILABLE;
  }

  private void report(Cut cut) {
    if (System.nanoTime() - reportDueNanos >= 0) {
      BackupNotice.sendArchived(endpoints(), tls(), REPORT_TIMEOUT, cut.time());
      reportDueNanos = System.nanoTime() + REPORT_PAUSE.toNanos();
    }
  }
}
