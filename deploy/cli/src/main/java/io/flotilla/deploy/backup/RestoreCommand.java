package io.flotilla.deploy.backup;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.IdempotencyKey;
import io.flotilla.copies.archive.Replay;
import io.flotilla.copies.archive.RestorePoint;
import io.flotilla.copies.backup.BackupSeries;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.copies.restore.Restore;
import io.flotilla.copies.restore.RestorePreview;
import io.flotilla.copies.storage.Place;
import io.flotilla.deploy.command.ByteEscapes;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.JournalNotice;
import io.flotilla.deploy.command.Receipts;
import io.flotilla.deploy.command.Shell;
import io.flotilla.internal.v1.JournalPart.Action;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a backup into a new cluster, or one prefix of it into a running cluster. */
@Command(
    name = "restore",
    header = "Restore all or some keys from a backup.",
    description = {
      "Restore the backup in SOURCE, or the newest good backup under it, into a new"
          + " cluster. The new cluster may have different nodes, groups and shards.",
      "",
      "The restore brings back keys, expiry times and users. New versions are higher than"
          + " those of the old cluster. Every file is verified before anything is written.",
      "",
      "The cluster rejects other writers until the restore is complete. If the restore is"
          + " interrupted, run it again.",
      "",
      "For point-in-time recovery, give --to. TIME is 2030-01-31T14:05:00Z, '2030-01-31"
          + " 14:05' in this machine's time zone, or latest. If SOURCE has an archive, a restore"
          + " over live keys requires --to."
    })
public final class RestoreCommand extends ClientCommand {
  @Option(
      names = "--to",
      paramLabel = "TIME",
      description =
          "Restore to the last consistent cut before TIME in the archive under SOURCE, and"
              + " print the cut's time.")
  private Optional<String> to = Optional.empty();

  @Option(
      names = "--dry-run",
      description =
          "Change nothing; print one line per affected key: the action (add, change or"
              + " delete), a tab and the key.")
  private boolean isDryRun;

  @Mixin private RestoreOptions selection = new RestoreOptions();

  @Mixin private KeyOption key = new KeyOption();

  @Parameters(paramLabel = "SOURCE", description = "Directory or s3://BUCKET/PATH.")
  private String source = "";

  public RestoreCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    Restore.Options options = selection.checked(shell());
    Optional<RestorePoint> moment = to.map(text -> TypedMoment.parse(text, shell()));
    Place place = key.place(source, shell());
    Restore restore = new Restore(client, new ShellSeams(shell()), options);
    if (isDryRun) {
      restore.preview(this::print);
    } else {
      JournalNotice notice = notice(client, Action.RESTORE);
      restore.observe(keys -> notice.send(options.into(), detail(place, restore), keys));
    }
    boolean splitsReceipts =
        selection.leavesNewerKeys()
            && (options.prefix().isEmpty() || !Receipts.areIn(options.prefix()));
    boolean hasLiveReceipts = splitsReceipts && Receipts.exist(client);
    try {
      if (moment.isPresent() && isDryRun) {
        shell().say("that is for the cut at %s", restore.to(moment.get(), place).time());
      } else if (moment.isPresent()) {
        Instant cut = restore.to(moment.get(), place).time();
        shell().say("the restored keys are as they were at the cut of %s", cut);
        shell().out().println(cut);
      } else {
        restoreNewest(place, restore);
      }
    } catch (IOException failure) {
      throw Failures.ofReader(failure);
    }
    if (selection.leavesNewerKeys()) {
      shell()
          .warn(
              "restored keys lack their later changes, while other keys keep theirs; if your"
                  + " transactions write both, check that they agree");
    }
    if (hasLiveReceipts || (splitsReceipts && restore.hasLeftOutReceipts())) {
      shell()
          .warn(
              "the receipts under "
                  + IdempotencyKey.PREFIX_DEFAULT
                  + " do not go back with these keys, so a retry may skip work that is undone, or"
                  + " repeat work that is restored; "
                  + Receipts.ADVICE);
    }
    return Exit.DONE;
  }

  private static String detail(Place place, Restore restore) {
    return "from " + place + restore.reached().map(cut -> " to " + cut.time()).orElse("");
  }

  private void print(RestorePreview.Effect effect, ByteString touched) {
    shell().out().println(Ascii.toLowerCase(effect.name()) + "\t" + ByteEscapes.escaped(touched));
  }

  private void restoreNewest(Place place, Restore restore) throws IOException {
    SavedBackup backup = BackupSeries.choose(place);
    for (BackupSeries.Unusable each : BackupSeries.unusable(place)) {
      shell().warn(each.reason() + "; this restores " + backup);
    }
    if (Replay.isPossible(place)) {
      if (selection.touchesLiveKeys()) {
        throw CommandFailure.usage(
            "%s: has an archive, so say with --to TIME how far the keys go back; to drop all"
                + " changes since the newest backup, restore %s",
            place, backup);
      }
      shell().warn("this restores only the newest backup; --to latest adds the archive");
    }
    restore.run(backup, Restore.Sequel.NONE);
  }
}
