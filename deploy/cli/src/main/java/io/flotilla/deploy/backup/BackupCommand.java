package io.flotilla.deploy.backup;

import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.backup.BackupJob;
import io.flotilla.copies.backup.Retention;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.copies.collections.BrokenCollections;
import io.flotilla.copies.storage.Place;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes all data into a directory or a bucket. */
@Command(
    name = "backup",
    header = "Back up all keys and users to a directory or S3.",
    description = {
      "Write a consistent backup of all keys and users to DIR while the cluster keeps"
          + " serving. DIR is a directory or s3://BUCKET/PATH, and must be empty or absent.",
      "",
      "The exit code is 1 if no consistent cut could be taken; the backup is then marked as"
          + " incomplete. It is also 1 if a Redis collection is broken, but such a backup can be"
          + " restored."
    })
public final class BackupCommand extends ClientCommand {
  @Parameters(paramLabel = "DIR", arity = "0..1")
  private Optional<String> target = Optional.empty();

  @Option(
      names = "--since",
      paramLabel = "LAST",
      description =
          "Copy only the changes since the backup in LAST, and link or copy that backup's files.")
  private Optional<String> since = Optional.empty();

  @Option(
      names = "--into",
      paramLabel = "PARENT",
      description = "Add an incremental backup under PARENT and print its path; replaces DIR.")
  private Optional<String> into = Optional.empty();

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "With --into: afterwards delete all but the newest N good backups (default: keep all).")
  private Optional<Integer> keep = Optional.empty();

  @Option(
      names = "--keep-for",
      converter = Converters.Span.class,
      paramLabel = "DURATION",
      description =
          "With --keep: also keep the backups needed to restore to any time in the last"
              + " DURATION, such as 7d.")
  private Optional<Duration> keepFor = Optional.empty();

  @Mixin private EncodingOptions encoding = new EncodingOptions();

  public BackupCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    checkOptions();
    // The wait for the cluster and the look at earlier backups are part of the duration.
    ShellSeams seams = new ShellSeams(shell(), OptionalLong.of(System.nanoTime()));
    SavedBackup saved = save(new BackupJob(client, seams, timeout()));
    if (saved.flaw().isPresent()) {
      throw CommandFailure.of(
          Exit.NO,
          "%s: %s; it is marked as incomplete, so run the backup again",
          saved,
          saved.flaw().get());
    }
    shell().say("the backup holds the cluster at %s", saved.cut().orElseThrow().time());
    if (into.isPresent()) {
      shell().out().println(saved);
    }
    if (!saved.notedBroken().isEmpty()) {
      // Without the notice, the alert about old backups calls an operator.
      throw CommandFailure.of(
          Exit.NO,
          "the backup can be restored, but the cluster has %s; %s",
          BrokenCollections.count(saved.notedBroken()),
          BrokenCollections.REMEDY);
    }
    BackupNotice.send(endpoints(), tls(), timeout(), saved.cut().orElseThrow().time());
    return Exit.DONE;
  }

  private void checkOptions() {
    if (target.isPresent() == into.isPresent()) {
      throw CommandFailure.usage("name either DIR or --into PARENT");
    }
    if (into.isPresent() && since.isPresent()) {
      throw CommandFailure.usage("--into finds the last backup itself; leave --since out");
    }
    if (keep.isPresent() && (into.isEmpty() || keep.get() < 1)) {
      throw CommandFailure.usage("--keep needs --into, and a number of at least 1");
    }
    if (keepFor.isPresent() && keep.isEmpty()) {
      throw CommandFailure.usage("--keep-for needs --keep; without that, all backups stay");
    }
  }

  private SavedBackup save(BackupJob job) {
    Optional<Retention> retention =
        keep.map(count -> new Retention(count, keepFor.orElse(Duration.ZERO)));
    try {
      return into.isPresent()
          ? job.addTo(place(into.get()), retention)
          : job.save(place(target.orElseThrow()), since.map(this::place));
    } catch (IOException failure) {
      throw Failures.ofWriter(failure);
    }
  }

  private Place place(String text) {
    return encoding.place(text, shell());
  }
}
