package io.flotilla.deploy.backup;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.data.Importer;
import io.flotilla.deploy.data.JsonLine;
import io.flotilla.deploy.storage.Damaged;
import io.flotilla.v1.UserList;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Checks a backup, and then writes its records into a {@link Destination}. One thread. */
public final class Restore {
  private final FlotillaClient client;
  private final Shell shell;
  private final Options options;
  private final AtomicLong expired = new AtomicLong();

  /**
   * What to restore.
   *
   * @param prefix if present, only these keys are restored, into a cluster that keeps serving
   * @param risks those that the user has accepted
   */
  public record Options(Optional<ByteString> prefix, Set<Risk> risks, boolean withUsers) {
    boolean accepts(Risk risk) {
      return risks.contains(risk);
    }
  }

  /** Takes puts and deletions, and keeps the order of those of one key. */
  public interface RowSink {
    void write(JsonLine.Change change) throws IOException;
  }

  /** Changes that follow the records of a backup. Their files are already checked. */
  public interface Sequel {
    /** No changes. */
    Sequel NONE = sink -> {};

    void write(RowSink sink) throws IOException;

    /** Tells two restores of one backup apart. */
    default String name() {
      return "";
    }

    /** The highest version of the old cluster that the changes know of. */
    default long highestVersion() {
      return 0;
    }

    /** The highest epoch of the old cluster's shards that the changes know of. */
    default long highestEpoch() {
      return 0;
    }

    /** The users after the changes, unless they are those of the backup. */
    default Optional<UserList> users() {
      return Optional.empty();
    }
  }

  public Restore(FlotillaClient client, Shell shell, Options options) {
    this.client = client;
    this.shell = shell;
    this.options = options;
  }

  /** Restores {@code backup}, followed by {@code sequel}. */
  public void run(SavedBackup backup, Sequel sequel) throws IOException {
    Optional<String> flaw = backup.flaw();
    if (flaw.isPresent() && !options.accepts(Risk.INCOMPLETE_BACKUP)) {
      throw CommandFailure.of(
          Exit.NO, "%s: %s; --accept-incomplete restores what it has", backup, flaw.get());
    }
    Destination destination =
        options.prefix().isPresent()
            ? new PrefixDestination(client, shell, options, backup)
            : new ClusterDestination(client, shell, options, backup, sequel);
    check(backup);
    shell.say("restoring %s%s", backup, backup.cut().map(cut -> " of " + cut.time()).orElse(""));
    flaw.ifPresent(what -> shell.warn(backup + ": " + what));
    try {
      destination.begin();
      destination.end(load(backup, sequel, destination));
    } catch (FlotillaException | IOException failure) {
      throw CommandFailure.of(
          failure instanceof FlotillaException known
              ? Exit.afterAnEffect(Exit.of(known.code()))
              : Exit.UNKNOWN,
          "%s; %s",
          // The client's words are about one call, and would be read as being about the restore.
          Reasons.of(failure).replace("; nothing was changed", ""),
          destination.unfinished());
    }
  }

  private void check(SavedBackup backup) throws IOException {
    Tally bytes = new Tally(shell, "bytes");
    try {
      backup.check(bytes);
    } catch (Damaged damage) {
      throw CommandFailure.of(Exit.NO, "%s; nothing was restored", Reasons.of(damage));
    }
    bytes.end("checked", bytes.count());
  }

  /** Returns how many records and changes were written. */
  private long load(SavedBackup backup, Sequel sequel, Destination destination) throws IOException {
    Tally records = new Tally(shell, "records");
    List<List<BackupIndex.Run>> parts = Workers.shuffled(backup.parts());
    records.expect(parts.size());
    Workers.forEach(
        parts,
        part -> {
          write(sink -> backup.read(part, sink), destination, records);
          records.jobDone();
        });
    write(sequel, destination, records);
    records.end("restored", records.count());
    Importer.reportExpired(expired.get(), shell);
    return records.count();
  }

  private void write(Sequel source, Destination destination, Tally records) throws IOException {
    ByteString prefix = options.prefix().orElse(ByteString.EMPTY);
    Batches batches = new Batches(destination, records);
    source.write(
        change -> {
          // Where clients work, the key of an old lock would block them, or replace a holder's key.
          if (change.key().startsWith(prefix)
              && (destination.isReserved() || !LockKeys.is(change.key()))) {
            if (change.expiresAt() != 0 && change.expiresAt() <= System.currentTimeMillis()) {
              expired.incrementAndGet();
            }
            batches.add(change);
          }
        });
    batches.finish();
  }
}
