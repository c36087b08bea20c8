package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.AdaptiveBatchSize;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.Plural;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.copies.ClusterClock;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.LevelFloor;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.ProgressCounter;
import io.flotilla.copies.Workers;
import io.flotilla.copies.archive.Replay;
import io.flotilla.copies.archive.RestorePoint;
import io.flotilla.copies.backup.BackupIndex;
import io.flotilla.copies.backup.BackupSeries;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.storage.DamagedFile;
import io.flotilla.copies.storage.Place;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Checks a backup, and then writes its records into a {@link Destination}. One thread. */
public final class Restore {
  /** Each has one log entry under way, so most of the default groups are busy. */
  private static final int RESERVED_THREADS = 8;

  /** Each holds two batches and the buffers of its files. */
  private static final int RESERVED_THREADS_MAX = 32;

  /** A failed restore tries so long to end its claims, which otherwise expire. */
  private static final Duration ABANDON_TIME = Duration.ofSeconds(5);

  /** Without an answer in this time, a restore goes on, and a standby refuses its writes. */
  private static final Duration ROLE_TIME = Duration.ofSeconds(5);

  private final FlotillaClient client;
  private final CopySeams seams;
  private final Options options;
  private final LiveWriter writer;
  private final ClusterClock clock;
  private final BrokenCollectionFilter collections;
  private final AtomicLong expired = new AtomicLong();
  private final AtomicLong shortened = new AtomicLong();

  /** Whether a key with the prefix lives at the restored moment, even if it was left out. */
  private volatile boolean hasKey;

  private final LiveDeadlines live;
  private Optional<BiConsumer<RestorePreview.Effect, ByteString>> preview = Optional.empty();
  private Consumer<OptionalLong> recorder = keys -> {};
  private Optional<Cut> reached = Optional.empty();

  /**
   * What happens to the keys of the cluster. In all modes but the first, it keeps serving, unless
   * the user accepts an outage.
   */
  public enum Mode {
    /** The records and the users fill a whole cluster. */
    CLUSTER,
    /** The keys with the prefix become those of the backup. */
    REPLACE,
    /** The records fill another prefix. */
    BESIDE,
    /** Only the records whose keys are absent are written. */
    ONLY_MISSING
  }

  /**
   * What to restore.
   *
   * @param prefix only the records with this prefix are restored
   * @param into takes the place of the prefix in their keys
   * @param risks those that the user has accepted
   * @param isExact whether the prefix is one whole key, so that longer keys stay as they are
   */
  public record Options(
      Mode mode,
      ByteString prefix,
      ByteString into,
      Set<RestoreRisk> risks,
      boolean withUsers,
      boolean isExact) {
    /** All records with the prefix. */
    public Options(
        Mode mode, ByteString prefix, ByteString into, Set<RestoreRisk> risks, boolean withUsers) {
      this(mode, prefix, into, risks, withUsers, false);
    }

    /** All records, under their own keys. */
    public Options(Mode mode, Set<RestoreRisk> risks, boolean withUsers) {
      this(mode, ByteString.EMPTY, ByteString.EMPTY, risks, withUsers);
    }

    /** The same selection, of which only the absent keys are written. */
    public Options onlyMissing() {
      return new Options(Mode.ONLY_MISSING, prefix, into, risks, withUsers, isExact);
    }

    /** Whether the saved row with this key is restored. A page goes with its head. */
    boolean chooses(ByteString key) {
      ByteString owner = PageKey.ownerOf(key);
      return isExact ? owner.equals(prefix) : owner.startsWith(prefix);
    }

    /** The keys of the cluster that the restore may touch. */
    Range target() {
      Range all = Range.prefix(into);
      return isExact ? all.to(into.concat(ByteString.copyFrom(new byte[1]))) : all;
    }

    /** Whether it rolls back all keys of a running cluster, in an outage. */
    boolean replacesAll() {
      return mode == Mode.REPLACE && accepts(RestoreRisk.OUTAGE) && prefix.isEmpty();
    }

    /** Whether the records replace live keys, and all other keys stay. */
    boolean overwrites() {
      return mode != Mode.REPLACE && accepts(RestoreRisk.OVERWRITE);
    }

    boolean accepts(RestoreRisk risk) {
      return risks.contains(risk);
    }
  }

  /** Changes that follow the records of a backup. Their files are already checked. */
  public interface Sequel {
    /** No changes. */
    Sequel NONE = sink -> {};

    void write(JsonLine.Sink sink) throws IOException;

    /** Whether the backup's record of {@code key} can be left out, because a change follows. */
    default boolean replaces(ByteString key) {
      return false;
    }

    /** Whether a restore may write an older state of a key before its last one. */
    default boolean mayRepeatKeys() {
      return true;
    }
  }

  public Restore(FlotillaClient client, CopySeams seams, Options options) {
    this.client = client;
    this.seams = seams;
    this.options = options;
    this.collections = new BrokenCollectionFilter(seams, options);
    this.clock = new ClusterClock(client, ByteString.EMPTY, seams);
    this.live = new LiveDeadlines(client, seams, LatestChanges.BYTES_MAX);
    this.writer = LiveWriter.of(client, seams, options.mode() == Mode.ONLY_MISSING);
  }

  /** Makes this a dry run. It tells {@code listener}, on any thread, of each key to touch. */
  public void preview(BiConsumer<RestorePreview.Effect, ByteString> listener) {
    preview = Optional.of(listener);
  }

  /** Tells {@code listener} before the first write, and at the end how many keys were touched. */
  public void observe(Consumer<OptionalLong> listener) {
    recorder = listener;
  }

  /** Restores a series to the last cut before a moment, and returns that cut. */
  public Cut to(RestorePoint moment, Place series) throws IOException {
    Map<Cut, SavedBackup> backups = BackupSeries.byCut(series);
    Replay replay =
        Replay.to(
            moment, series, List.copyOf(backups.keySet()), BackupSeries.piecesBefore(backups));
    reached = Optional.of(replay.reached());
    if (moment.equals(RestorePoint.LATEST)) {
      new LostHistoryCheck(client, seams, options).check(series, replay.reached());
    }
    replay.doubt().ifPresent(seams::warn);
    run(Objects.requireNonNull(backups.get(replay.base())), replay::write, Optional.of(replay));
    return replay.reached();
  }

  /** The cut that {@link #to} has chosen. It is known before the first write. */
  public Optional<Cut> reached() {
    return reached;
  }

  /** Restores {@code backup}, followed by {@code sequel}. */
  public void run(SavedBackup backup, Sequel sequel) throws IOException {
    run(backup, sequel, Optional.empty());
  }

  private void run(SavedBackup backup, Sequel sequel, Optional<Replay> replay) throws IOException {
    Optional<String> flaw = backup.flaw();
    if (flaw.isPresent() && !options.accepts(RestoreRisk.INCOMPLETE_BACKUP)) {
      throw CopyFailure.refused(
          "%s: %s; --accept-incomplete restores what it has", backup, flaw.get());
    }
    LevelFloor.requireIfVisible(client, seams);
    if (options.mode() != Mode.CLUSTER) {
      requirePrimary();
    }
    Destination real = destination(backup, replay);
    // A dry run makes the real destination too, so that it is refused where the restore would be.
    Destination destination =
        preview.isPresent()
            ? new RestorePreview(
                client, seams, clock, writer, options, backup, collections, preview.get())
            : real;
    check(backup);

    collections.check(backup, sequel);
    Sequel changes = reduced(backup, sequel, real);
    seams.say(
        "%s %s%s",
        preview.isPresent() ? "comparing with" : "restoring",
        backup,
        backup.cut().map(cut -> " of " + cut.time()).orElse(""));
    flaw.ifPresent(what -> seams.warn(backup + ": " + what));
    new LowVersionsCheck(client, seams, options).check(SavedVersions.of(backup, replay));
    if (options.overwrites() && replay.isPresent() && preview.isEmpty()) {
      seams.warn(
          "with --to, --overwrite also deletes a key whose last change in the archive is a delete"
              + " or has expired; --dry-run lists such keys");
    }
    RestoredReceipts receipts =
        new RestoredReceipts(client, seams, clock, writer, options, preview);
    receipts.begin(backup, sequel);
    change(backup, changes, destination, real, receipts);
  }

  /**
   * Carries out a restore that has passed its checks. In a dry run, {@code real} is not written.
   */
  private void change(
      SavedBackup backup,
      Sequel changes,
      Destination destination,
      Destination real,
      RestoredReceipts receipts)
      throws IOException {
    recorder.accept(OptionalLong.empty());
    try {
      destination.begin();
      if (real.replacesLiveKeys()) {
        // SAFETY renewed-keys-survive-a-restore: their saved deadlines have passed long ago
        live.read(options.target(), real.keepsLeases());
      }
      long records = load(backup, changes, destination);
      // The users of a whole cluster come last, and may lock this command out.
      if (options.mode() == Mode.CLUSTER) {
        recorder.accept(OptionalLong.of(records + writer.deleted()));
        destination.end();
      } else {
        destination.end();
        receipts.end();
        recorder.accept(OptionalLong.of(destination.touched(records) + writer.deleted()));
      }
    } catch (CopyFailure refusal) {
      seams.awaitAtMost(destination.abandon().thenApply(any -> true), ABANDON_TIME);
      throw refusal;
    } catch (FlotillaException | IOException failure) {
      if (preview.isPresent()) {
        seams.warn(destination.unfinished());
        throw failure;
      }
      seams.awaitAtMost(writer.abandon(), ABANDON_TIME);
      throw CopyFailure.unfinished(
          failure,
          "%s; %s%s",
          FlotillaException.reasonOf(failure),
          destination.unfinished(),
          failure instanceof DamagedFile ? "; if the damage stays, restore an earlier backup" : "");
    }
  }

  /**
   * No live key may go back to a state before the last. Clients would see it, and a repetition
   * would take its deadline for the live one.
   */
  private Sequel reduced(SavedBackup backup, Sequel sequel, Destination real) throws IOException {
    if (preview.isEmpty() && options.mode() == Mode.CLUSTER && !real.replacesLiveKeys()) {
      return sequel;
    }
    LatestChanges last =
        preview.isPresent() || options.mode() == Mode.ONLY_MISSING
            ? new LatestChanges(sequel, options::chooses)
            : LatestChanges.asFarAsFits(sequel, options::chooses);
    hasKey = last.leavesKey();
    if (last.isFull()) {
      // SAFETY emptied-prefixes-are-refused: a record counts as a key although a delete may follow
      if (needsKey()
          && !RemainingKeySearch.findsKey(
              whole(backup, sequel), key -> options.chooses(key) && !last.replaces(key))) {
        throw hasNoKey(backup);
      }
      hasKey = true;
      seams.warn(
          "so many keys have changed since the backup that some get their older states first,"
              + " and keep them if the restore stops; a longer --prefix avoids that");
    }
    return last;
  }

  private void requirePrimary() {
    seams
        .awaitAtMost(client.reservations().role(), ROLE_TIME)
        .map(ClusterRole::of)
        .ifPresent(Restore::refuseSecondary);
  }

  static void refuseSecondary(ClusterRole role) {
    if (role.isSecondary()) {
      throw CopyFailure.refused(
          "the cluster is %s, so nothing was changed; name its primary with --endpoints",
          role.words());
    }
  }

  private Destination destination(SavedBackup backup, Optional<Replay> replay) {
    return switch (options.mode()) {
      case CLUSTER -> new ClusterDestination(client, seams, writer, options, backup, replay);
      case REPLACE -> replacing(backup, SavedVersions.of(backup, replay));
      case BESIDE, ONLY_MISSING -> new AddingDestination(client, seams, clock, writer, options);
    };
  }

  private Destination replacing(SavedBackup backup, SavedVersions versions) {
    SurplusKeys surplus = new SurplusKeys(client, seams, options, backup, collections);
    if (options.replacesAll()) {
      if (!new Reserving(client, seams).isAllowed()) {
        throw CopyFailure.refused(
            "%s, so clients could not be kept out, and nothing was changed; log in as an admin, or"
                + " give --prefix with --replace",
            Reserving.NO_ADMIN);
      }
      return new ClosedDestination(client, seams, surplus, versions, writer.salt());
    }
    return new PrefixDestination(client, seams, writer, surplus);
  }

  /** A prefix without any record is more likely a mistake than a wish. */
  private boolean needsKey() {
    return !hasKey && options.mode() != Mode.CLUSTER && !options.accepts(RestoreRisk.EMPTY_BACKUP);
  }

  private CopyFailure hasNoKey(SavedBackup backup) {
    String deleted = options.isExact() ? "key" : "keys with the prefix";
    return CopyFailure.refused(
        "%s: has no key with this %s%s, so nothing was changed%s",
        backup,
        options.isExact() ? "name" : "prefix",
        reached.map(cut -> " at " + cut.time()).orElse(""),
        options.mode() == Mode.REPLACE
            ? "; --accept-empty with --replace deletes the cluster's " + deleted
            : "");
  }

  private void check(SavedBackup backup) throws IOException {
    try {
      backup.check(seams, "bytes");
    } catch (DamagedFile damage) {
      throw CopyFailure.refused("%s; nothing was restored", Reasons.of(damage));
    }
  }

  static Sequel whole(SavedBackup backup, Sequel sequel) {
    return sink -> {
      for (List<BackupIndex.Run> part : backup.parts()) {
        backup.read(part, sink);
      }
      sequel.write(sink);
    };
  }

  /** Returns how many records were written, without pages and deletes. */
  private long load(SavedBackup backup, Sequel sequel, Destination destination) throws IOException {
    Optional<RestoredParts> stored = destination.parts();
    long earlier = stored.map(RestoredParts::records).orElse(0L);
    if (earlier > 0) {
      seams.say(
          "continuing after the %s that an earlier run has restored", Plural.of(earlier, "record"));
    }
    List<List<BackupIndex.Run>> parts = backup.parts();
    List<Integer> missing =
        IntStream.range(0, parts.size())
            .filter(part -> stored.isEmpty() || !stored.get().has(part))
            .boxed()
            .toList();
    ProgressCounter records = new ProgressCounter(seams, "records");
    records.expect(missing.size());
    Workers.forEach(
        seams,
        destination.isReserved() ? reservedThreads() : Workers.THREADS,
        Workers.shuffled(missing),
        part -> {
          Sequel saved = sink -> backup.read(parts.get(part), sink);
          long count = write(saved, sequel::replaces, options.overwrites(), destination, records);
          if (count > 0) {
            stored.ifPresent(whole -> whole.add(part, count));
          }
          records.jobDone();
        });
    // Without a key so far, nothing has been written, and the archive may hold only deletes.
    if (needsKey()) {
      throw hasNoKey(backup);
    }
    // An archived change may have to remove what an earlier one, or the backup, has written.
    long archived = write(sequel, key -> false, false, destination, records);
    boolean writesAll = preview.isEmpty() && options.mode() != Mode.ONLY_MISSING;
    records.end(writesAll ? "restored" : "compared", records.count());
    if (archived > 0 && sequel.mayRepeatKeys()) {
      seams.say(
          "the archive gave %d of these records, so a key may be counted several times", archived);
    }
    if (expired.get() > 0) {
      seams.warn(expired + " of these records have expired, so they count as absent keys");
    }
    if (shortened.get() > 0) {
      seams.warn(
          shortened
              + " of these records have an earlier expiry time than their live keys, and so"
              + " undo renewals");
    }
    if (writer.deleted() > 0) {
      seams.say("the archive's deletes removed %s", Plural.of(writer.deleted(), "key"));
    }
    return earlier + records.count();
  }

  /** The cluster's distance is the faster of two reads, because the first may open a connection. */
  private int reservedThreads() {
    long firstNanos = timeOfRead();
    long tripNanos = Math.min(firstNanos, timeOfRead());
    return Math.min(RESERVED_THREADS_MAX, RESERVED_THREADS * AdaptiveBatchSize.overlap(tripNanos));
  }

  private long timeOfRead() {
    long beganNanos = seams.nanoTime();
    seams.await(client.reservations().first());
    return seams.nanoTime() - beganNanos;
  }

  private long write(
      Sequel source,
      Predicate<ByteString> isReplaced,
      boolean skipsExpired,
      Destination destination,
      ProgressCounter records)
      throws IOException {
    BatchSender batches = new BatchSender(seams, destination, records);
    source.write(saved -> {
      writer.renewal().ifPresent(seams::await);
      // Where clients work, the key of an old lock would block them, or replace a holder's key.
      if (options.chooses(saved.key())
          && (destination.isReserved() || !LockKeys.is(saved.key()))
          && !collections.isLeftOut(saved.key())
          && !isReplaced.test(saved.key())) {
        add(saved.at(renamed(saved.key())), skipsExpired, batches);
      }
    });
    return batches.finish();
  }

  /** A page follows its head, which may come into another slot. */
  private ByteString renamed(ByteString key) {
    Optional<PageKey> page = PageKey.parse(key);
    if (page.isPresent()) {
      return new PageKey(renamed(page.get().head()), page.get().id(), page.get().number()).bytes();
    }
    ByteString renamed = options.into().concat(key.substring(options.prefix().size()));
    if (renamed.size() > KeyLimits.KEY_BYTES_MAX) {
      throw new FlotillaException(
          FlotillaException.Code.INVALID_ARGUMENT,
          "a key would have "
              + renamed.size()
              + " bytes, and may have "
              + KeyLimits.KEY_BYTES_MAX
              + ", so choose a shorter --into-prefix");
    }
    return renamed;
  }

  private void add(JsonLine.Change saved, boolean skipsExpired, BatchSender batches) {
    if (!hasKey && RemainingKeySearch.storesKey(saved)) {
      hasKey = true;
    }
    // SAFETY leased-keys-survive-a-restore: their owner would go on renewing a lease without them
    if (live.isLeased(saved.key())) {
      return;
    }
    JsonLine.Change change = hasExpired(saved) ? live.renewed(saved) : saved;
    if (hasExpired(change)) {
      expired.addAndGet(change.keys());
      // Its put would delete a live key that has been made permanent since.
      if (skipsExpired) {
        return;
      }
    }
    if (live.isShortenedBy(change)) {
      shortened.incrementAndGet();
    }
    batches.add(change);
  }

  private boolean hasExpired(JsonLine.Change change) {
    return change.value().isPresent() && !clock.isAlive(change);
  }
}
