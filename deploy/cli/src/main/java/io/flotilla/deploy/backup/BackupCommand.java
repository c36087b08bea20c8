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
import io.flotilla.deploy.command.Successor;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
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
          + " restored.",
      "",
      "It refuses a former primary that another cluster has replaced, until that is a standby."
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

  @Option(
      names = "--accept-replaced",
      description = "With DIR: back up a replaced primary too, dated at the time of the takeover.")
  private boolean acceptsReplaced;

  @Mixin private EncodingOptions encoding = new EncodingOptions();

  public BackupCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    checkOptions();
    // The wait for the cluster and the look at earlier backups are part of the duration.
    ShellSeams seams = new ShellSeams(shell(), OptionalLong.of(System.nanoTime()));
    SavedBackup saved = save(new BackupJob(client, seams, timeout()), fork(client));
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
    if (acceptsReplaced && into.isPresent()) {
      throw CommandFailure.usage("--accept-replaced needs DIR; such a backup belongs in no series");
    }
    if (keepFor.isPresent() && keep.isEmpty()) {
      throw CommandFailure.usage("--keep-for needs --keep; without that, all backups stay");
    }
  }

  /** A backup of a replaced cluster would pass for a current one, and push good ones out. */
  private Optional<Instant> fork(FlotillaClient client) {
    Optional<Successor> successor = Successor.of(client, tls(), timeout());
    if (successor.isEmpty()) {
      return Optional.empty();
    }
    String replaced = successor.get().line();
    if (!acceptsReplaced) {
      throw CommandFailure.of(
          Exit.NO,
          "%s, so no backup was taken; back up that cluster, or give DIR with --accept-replaced;"
              + " 'ctl health' shows the next step",
          replaced);
    }
    Optional<Instant> fork = successor.get().fork(tls());
    shell()
        .warn(
            replaced
                + (fork.isPresent()
                    ? "; the backup is dated at the takeover"
                    : "; neither says since when, so the backup is dated now"));
    return fork;
  }

  private SavedBackup save(BackupJob job, Optional<Instant> fork) {
    Optional<Retention> retention =
        keep.map(count -> new Retention(count, keepFor.orElse(Duration.ZERO)));
    try {
      return into.isPresent()
          ? job.addTo(place(into.get()), retention)
          : job.save(place(target.orElseThrow()), since.map(this::place), fork);
    } catch (IOException failure) {
      throw Failures.ofWriter(failure);
    }
  }

  private Place place(String text) {
    return encoding.place(text, shell());
  }
}
