package io.flotilla.deploy.backup;

import com.google.common.collect.Iterables;
import io.flotilla.client.cut.Cut;
import io.flotilla.deploy.archive.Replay;
import io.flotilla.deploy.archive.Survey;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.FlotillaCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.storage.KeyOption;
import io.flotilla.deploy.storage.Place;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Reads a backup as a restore would, without a cluster. */
@Command(
    name = "verify-backup",
    description =
        "Read all of the backup in SOURCE, or of the newest good one below it, and print its"
            + " moment, records and size. Also read the archive below SOURCE, and print the times"
            + " that it restores. Needs no cluster. Exit code 1 if a file is damaged or missing, or"
            + " the backup is marked.")
public final class VerifyBackupCommand extends FlotillaCommand {
  @Mixin private KeyOption key = new KeyOption();

  @Parameters(paramLabel = "SOURCE", description = "A directory or s3://BUCKET/PATH.")
  private String source = "";

  public VerifyBackupCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    try {
      Place place = key.place(source, shell());
      SavedBackup backup = SavedBackup.open(BackupSeries.choose(place));
      verify(backup);
      if (backup.flaw().isPresent()) {
        throw CommandFailure.of(Exit.NO, "%s: %s", backup, backup.flaw().get());
      }
      if (Replay.isPossible(place)) {
        verifyArchive(place);
      }
    } catch (IOException failure) {
      throw StoredFile.failure(failure);
    }
    return Exit.DONE;
  }

  private void verify(SavedBackup backup) throws IOException {
    if (backup.manifest().format() < Manifest.FORMAT) {
      // Its runs are parts of files, so reading them checks nothing.
      Tally checked = new Tally(shell(), "bytes");
      backup.check(checked);
      checked.end("checked", checked.count());
    }
    Tally records = new Tally(shell(), "records");
    AtomicLong bytes = new AtomicLong();
    List<List<BackupIndex.Run>> parts = backup.parts();
    records.expect(parts.size());
    Workers.forEach(
        parts,
        part -> {
          backup.read(
              part,
              record -> {
                bytes.addAndGet(record.key().size() + record.value().orElseThrow().size());
                records.add(1);
              });
          records.jobDone();
        });
    records.end("read", records.count());
    print("backup", backup);
    print("cluster", backup.cluster());
    print("moment", backup.cut().map(cut -> cut.time().toString()).orElse("one for each group"));
    print("records", records.count());
    print("size", bytes.get() + " bytes of keys and values");
    print("users", backup.users().getUsersCount());
  }

  /** Each backup is the start of some restores, so the older ones are checked too. */
  private void verifyArchive(Place series) throws IOException {
    Map<Cut, SavedBackup> backups = BackupSeries.byCut(series);
    for (SavedBackup older : Iterables.limit(backups.values(), Math.max(0, backups.size() - 1))) {
      Tally checked = new Tally(shell(), "bytes of " + older);
      older.check(checked);
      checked.end("checked", checked.count());
    }
    Survey survey = Survey.of(series, List.copyOf(backups.keySet()));
    print("archive", survey.pieces() + " pieces");
    survey.spans().forEach(span -> print("restores", span.first() + " to " + span.last()));
    survey.stepsBack().forEach(shell()::warn);
    List<String> problems = survey.problems();
    if (!problems.isEmpty()) {
      String more = problems.size() > 1 ? "; " + problems.size() + " pieces are lost in all" : "";
      throw CommandFailure.of(Exit.NO, "%s%s", problems.get(0), more);
    }
  }

  private void print(String name, Object value) {
    shell().out().printf(Locale.ROOT, "%-8s %s%n", name, value);
  }
}
