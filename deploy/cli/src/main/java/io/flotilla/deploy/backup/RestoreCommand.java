package io.flotilla.deploy.backup;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ByteText;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.storage.KeyOption;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a backup into a new cluster, or one prefix of it into a running cluster. */
@Command(
    name = "restore",
    description =
        "Load the backup in SOURCE, or the newest good one below it, into a new cluster, which may"
            + " have other nodes, groups and shards. It brings back keys, deadlines and users, and"
            + " new versions are above those of the old cluster. Every file is checked first. The"
            + " cluster refuses other writers until the restore is complete; repeat an interrupted"
            + " one.")
public final class RestoreCommand extends ClientCommand {
  @Option(
      names = "--prefix",
      paramLabel = "P",
      description =
          "Make only the keys that start with P as they are in the backup, in a running cluster."
              + " Those that the backup does not have are deleted.")
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--force",
      description =
          "Accept a marked or partial backup, such as the directory of ctl recover. Also accept a"
              + " cluster that holds data: records of the backup overwrite existing keys, and"
              + " other keys stay.")
  private boolean force;

  @Option(names = "--no-users", description = "Leave out the users of the backup.")
  private boolean isWithoutUsers;

  @Mixin private KeyOption key = new KeyOption();

  @Parameters(paramLabel = "SOURCE", description = "A directory or s3://BUCKET/PATH.")
  private String source = "";

  public RestoreCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    Restore.Options options =
        new Restore.Options(
            prefix.map(text -> ByteString.copyFrom(ByteText.bytes(text))), force, !isWithoutUsers);
    try {
      SavedBackup backup = SavedBackup.open(BackupSeries.choose(key.place(source, shell())));
      new Restore(client, shell(), options).run(backup, Restore.Sequel.NONE);
    } catch (IOException failure) {
      throw StoredFile.failure(failure);
    }
    return Exit.DONE;
  }
}
