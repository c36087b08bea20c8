package io.flotilla.copies.backup;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.archive.Moment;
import io.flotilla.copies.archive.Replay;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.storage.Damaged;
import io.flotilla.copies.storage.Place;
import io.flotilla.v1.UserList;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Checks a backup, and then writes its records into a {@link Destination}. One thread. */
public final class Restore {
  private final FlotillaClient client;
  private final CopySeams seams;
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

  /** Changes that follow the records of a backup. Their files are already checked. */
  public interface Sequel {
    /** No changes. */
    Sequel NONE = sink -> {};

    void write(JsonLine.Sink sink) throws IOException;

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

  public Restore(FlotillaClient client, CopySeams seams, Options options) {
    this.client = client;
    this.seams = seams;
    this.options = options;
  }

  /** Restores a series to the last cut before a moment, and returns that cut. */
  public Cut to(Moment moment, Place series) throws IOException {
    Map<Cut, SavedBackup> backups = BackupSeries.byCut(series);
    Replay replay = Replay.to(moment, series, List.copyOf(backups.keySet()));
    replay.doubt().ifPresent(seams::warn);
    run(Objects.requireNonNull(backups.get(replay.base())), new ArchivedChanges(replay));
    return replay.reached();
  }

  /** Restores {@code backup}, followed by {@code sequel}. */
  public void run(SavedBackup backup, Sequel sequel) throws IOException {
    Optional<String> flaw = backup.flaw();
    if (flaw.isPresent() && !options.accepts(Risk.INCOMPLETE_BACKUP)) {
      throw CopyFailure.refused(
          "%s: %s; --accept-incomplete restores what it has", backup, flaw.get());
    }
    Destination destination =
        options.prefix().isPresent()
            ? new PrefixDestination(client, seams, options, backup)
            : new ClusterDestination(client, seams, options, backup, sequel);
    check(backup);
    seams.say("restoring %s%s", backup, backup.cut().map(cut -> " of " + cut.time()).orElse(""));
    flaw.ifPresent(what -> seams.warn(backup + ": " + what));
    try {
      destination.begin();
      destination.end(load(backup, sequel, destination));
    } catch (FlotillaException | IOException failure) {
      throw CopyFailure.unfinished(
          failure,
          "%s; %s",
          // The client's words are about one call, and would be read as being about the restore.
          Reasons.of(failure).replace("; nothing was changed", ""),
          destination.unfinished());
    }
  }

  private void check(SavedBackup backup) throws IOException {
    try {
      backup.check(seams, "bytes");
    } catch (Damaged damage) {
      throw CopyFailure.refused("%s; nothing was restored", Reasons.of(damage));
    }
  }

  /** Returns how many records and changes were written. */
  private long load(SavedBackup backup, Sequel sequel, Destination destination) throws IOException {
    Tally records = new Tally(seams, "records");
    List<List<BackupIndex.Run>> parts = Workers.shuffled(backup.parts());
    records.expect(parts.size());
    Workers.forEach(
        seams,
        parts,
        part -> {
          write(sink -> backup.read(part, sink), destination, records);
          records.jobDone();
        });
    write(sequel, destination, records);
    records.end("restored", records.count());
    if (expired.get() > 0) {
      seams.warn(expired + " of these records had expired, so their keys are absent now");
    }
    return records.count();
  }

  private void write(Sequel source, Destination destination, Tally records) throws IOException {
    ByteString prefix = options.prefix().orElse(ByteString.EMPTY);
    Batches batches = new Batches(seams, destination, records);
    source.write(
        change -> {
          // Where clients work, the key of an old lock would block them, or replace a holder's key.
          if (change.key().startsWith(prefix)
              && (destination.isReserved() || !LockKeys.is(change.key()))) {
            if (change.expiresAt() != 0 && change.expiresAt() <= seams.now().toEpochMilli()) {
              expired.incrementAndGet();
            }
            batches.add(change);
          }
        });
    batches.finish();
  }
}
