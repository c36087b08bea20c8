package io.flotilla.copies.backup;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.archive.CutOrder;
import io.flotilla.copies.storage.DamagedFile;
import io.flotilla.copies.storage.Directory;
import io.flotilla.copies.storage.Place;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * Backups below one directory, named by number and time. The number orders them, because a clock
 * can go back. A marked backup has a suffix, and never takes the place of a good one. An instance
 * adds one backup.
 */
public abstract sealed class BackupSeries implements Closeable permits LinkedSeries, PooledSeries {
  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** No backup has this name. */
  static final String PARTIAL = ".flotilla-partial";

  /** While a group is down, every backup is marked and is a full copy. */
  private static final int MARKED_MAX = 3;

  private static final Duration SETTLING_PAUSE = Duration.ofSeconds(1);

  /** They outlast the retries of a request to a bucket. */
  private static final int SETTLING_PAUSES_MAX = 60;

  private static final String MARKED = "-unresolved";
  private static final Pattern NAME =
      Pattern.compile("[0-9]{8}-[0-9]{8}T[0-9]{6}Z(" + MARKED + ")?");

  final Place parent;
  final CopySeams seams;
  final Instant began;

  BackupSeries(Place parent, CopySeams seams) {
    this.parent = parent;
    this.seams = seams;
    this.began = seams.now();
  }

  /** Prepares to add a backup below {@code parent}, which exists if it is a directory. */
  static BackupSeries join(Place parent, CopySeams seams) throws IOException {
    return parent.storage() instanceof Directory directory
        ? new LinkedSeries(parent, directory, seams)
        : new PooledSeries(parent, seams);
  }

  /** The good backups below {@code parent} that can be opened, newest first. */
  public static List<SavedBackup> good(Place parent) throws IOException {
    List<SavedBackup> good = new ArrayList<>();
    for (String name : names(parent)) {
      if (isGood(name)) {
        readable(parent.child(name)).ifPresent(good::add);
      }
    }
    return good;
  }

  private static Optional<SavedBackup> readable(Place backup) throws IOException {
    try {
      return SavedBackup.find(backup);
    } catch (DamagedFile unusable) {
      // An older backup can still serve. ctl verify-backup names the damage.
      return Optional.empty();
    }
  }

  /**
   * A backup with a good name that cannot be opened, so that restores pass over it.
   *
   * @param isDamaged false if it may only be unfinished or out of reach
   */
  public record Unusable(String reason, boolean isDamaged) {}

  /**
   * The backups below {@code parent} that {@link #good} leaves out, except for the marked ones.
   *
   * <p>In a bucket, a backup has its name before its last file is written, and until its last file
   * is deleted. The note of a running command does not excuse that, because it outlasts a killed
   * one. So this waits for the outcome while there is a note.
   */
  public static List<Unusable> unusable(Place parent, CopySeams seams) throws IOException {
    List<Unusable> found = new ArrayList<>();
    boolean isDirectory = parent.storage() instanceof Directory;
    int pausesLeft = isDirectory ? 0 : SETTLING_PAUSES_MAX;
    for (String name : names(parent)) {
      Place home = parent.child(name);
      try {
        boolean mayChange = true;
        while (isGood(name) && isUnfinished(parent, name)) {
          if (!mayChange) {
            found.add(new Unusable(Reasons.of(Checksums.absent(home)), isDirectory));
            break;
          }
          // A command may end between the two looks, so the backup is looked at once more.
          mayChange = pausesLeft > 0 && PooledSeries.hasNotes(parent);
          if (mayChange) {
            pausesLeft--;
            seams.pause(SETTLING_PAUSE);
          }
        }
      } catch (DamagedFile damage) {
        found.add(new Unusable(Reasons.of(damage), true));
      } catch (IOException | CopyFailure unreadable) {
        // An old backup in cold storage must not stop the restore of a newer one.
        found.add(new Unusable(home + ": cannot be read: " + Reasons.of(unreadable), false));
      }
    }
    return found;
  }

  /** Another command may have pruned it since the listing. */
  private static boolean isUnfinished(Place parent, String name) throws IOException {
    return SavedBackup.find(parent.child(name)).isEmpty() && names(parent).contains(name);
  }

  /** Those of the {@link #good} backups that hold one moment, oldest first. */
  public static Map<Cut, SavedBackup> byCut(Place parent) throws IOException {
    return byCut(good(parent));
  }

  private static Map<Cut, SavedBackup> byCut(List<SavedBackup> good) {
    Map<Cut, SavedBackup> byNumber = new LinkedHashMap<>();
    for (SavedBackup backup : Lists.reverse(good)) {
      backup.cut().ifPresent(cut -> byNumber.put(cut, backup));
    }
    List<Cut> cuts = new ArrayList<>(byNumber.keySet());
    // SAFETY backups-follow-their-cuts: a backup that began later may have been completed first
    CutOrder.sort(cuts);
    return Maps.toMap(cuts, cut -> Objects.requireNonNull(byNumber.get(cut)));
  }

  /**
   * The earliest cut of the good backups. Unlike {@link #byCut}, it passes over none of them.
   *
   * @throws IOException if one cannot be read, or if two listings differ
   */
  static Optional<Cut> earliest(Place parent) throws IOException {
    List<String> names = names(parent);
    List<Cut> cuts = new ArrayList<>();
    for (String name : Lists.reverse(names)) {
      if (isGood(name)) {
        Place home = parent.child(name);
        SavedBackup.find(home)
            .orElseThrow(() -> DamagedFile.missing(home.storage().path(Checksums.NAME)))
            .cut()
            .ifPresent(cuts::add);
      }
    }
    if (!names.equals(names(parent))) {
      throw new IOException(parent + ": its backups have changed while they were read");
    }
    CutOrder.sort(cuts);
    return cuts.stream().findFirst();
  }

  /** Where the archive ended when each of these backups began. */
  public static ToLongFunction<Cut> piecesBefore(Map<Cut, SavedBackup> backups) {
    return cut -> Objects.requireNonNull(backups.get(cut)).manifest().pieces();
  }

  /** The marked backups that are newer than all good ones, so that restores pass over them. */
  public static List<String> newerThanGood(Place parent) throws IOException {
    return complete(parent).stream().takeWhile(name -> !isGood(name)).toList();
  }

  /** Why {@link #choose} passes over each backup that is newer than its choice. */
  public static List<String> passedOver(Place parent) throws IOException {
    List<String> reasons = new ArrayList<>();
    for (String name : names(parent)) {
      Place home = parent.child(name);
      if (!Checksums.isIn(home)) {
        reasons.add(Reasons.of(Checksums.absent(home)));
      } else if (isGood(name)) {
        break;
      } else {
        reasons.add(home + ": is newer, but incomplete");
      }
    }
    return reasons;
  }

  /** The newest good backup below {@code parent}. */
  static Optional<Place> newest(Place parent) throws IOException {
    for (String name : names(parent)) {
      if (isGood(name) && Checksums.isIn(parent.child(name))) {
        return Optional.of(parent.child(name));
      }
    }
    return Optional.empty();
  }

  /** The newest backup below {@code parent} that can be opened, be it good or marked. */
  static Optional<SavedBackup> newestReadable(Place parent) throws IOException {
    for (String name : names(parent)) {
      Optional<SavedBackup> backup = readable(parent.child(name));
      if (backup.isPresent()) {
        return backup;
      }
    }
    return Optional.empty();
  }

  /** The backup at {@code source}, or else the newest good one below it. */
  public static SavedBackup choose(Place source) throws IOException {
    return SavedBackup.open(Checksums.isIn(source) ? source : newest(source).orElse(source));
  }

  /** Begins the next backup. */
  abstract BackupWriter begin(Optional<SavedBackup> base) throws IOException;

  /** Where to seal it. */
  abstract Place home(boolean isGood) throws IOException;

  /** Makes the sealed backup a durable part of the series, and returns its name. */
  abstract String commit(boolean isGood) throws IOException;

  /** Commits the sealed backup. It is removed again if somebody has deleted a file of it. */
  final SavedBackup finish(boolean isGood) throws IOException {
    String name = commit(isGood);
    Place home = parent.child(name);
    try {
      return SavedBackup.find(home)
          .orElseThrow(
              () -> CopyFailure.unavailable("%s: a later backup has pruned this one", home));
    } catch (DamagedFile damage) {
      BestEffortDelete.ifAllowed(seams, () -> delete(name));
      throw CopyFailure.unavailable("the new backup %s", Reasons.of(damage));
    }
  }

  /** Deletes a backup. No interruption leaves a part of it that looks complete. */
  abstract void delete(String name) throws IOException;

  /** Frees what no backup needs any more. The {@code kept} ones exist, whatever a listing says. */
  abstract void sweep(List<String> kept) throws IOException;

  /**
   * Keeps the newest {@code count} good backups, and a few marked ones that are newer than all of
   * them. While there is such a marked one, it keeps every good one. The backups of the {@code
   * count} latest moments stay too, because a slower one can get a higher number. So do all that
   * are too young, and those with {@link RetentionGuard}.
   */
  final void prune(Retention keep) throws IOException {
    int count = keep.count();
    List<String> names = complete(parent);
    List<String> marked =
        names.stream().takeWhile(name -> !isGood(name)).limit(Math.min(count, MARKED_MAX)).toList();
    List<String> good =
        names.stream()
            .filter(BackupSeries::isGood)
            .limit(marked.isEmpty() ? count : names.size())
            .toList();
    List<SavedBackup> opened = good(parent);
    Map<String, SavedBackup> byPlace = Maps.uniqueIndex(opened, Object::toString);
    Map<Cut, SavedBackup> backups = byCut(opened);
    List<String> latest =
        Lists.reverse(List.copyOf(backups.values())).stream()
            .limit(count)
            .map(Object::toString)
            .toList();
    List<String> young = keep.age().isZero() ? List.of() : neededFor(keep.age(), names, backups);
    RetentionGuard lastCopies = new RetentionGuard(seams);
    List<String> kept = new ArrayList<>();
    for (String name : names) {
      Place home = parent.child(name);
      // SAFETY the-latest-backups-stay: the archive may begin at one of them
      boolean isLatest = latest.contains(home.toString());
      boolean isKept =
          marked.contains(name) || good.contains(name) || young.contains(name) || isLatest;
      Optional<SavedBackup> backup =
          isGood(name) ? Optional.ofNullable(byPlace.get(home.toString())) : readable(home);
      // SAFETY the-last-whole-copy-stays: the newer backups lack a shard, or a collection's pages
      isKept |= lastCopies.mayBeIn(backup, isKept);
      if (isKept) {
        kept.add(name);
      } else {
        delete(name);
      }
    }
    sweep(kept);
  }

  /**
   * The good backups from the last readable one on that is older than {@code age}. A clock may be
   * wrong, so this machine's and the cluster's must both call it old, and all backups before it.
   */
  private List<String> neededFor(Duration age, List<String> names, Map<Cut, SavedBackup> backups) {
    Map<String, Instant> cuts = new TreeMap<>();
    backups.forEach((cut, backup) -> cuts.put(backup.toString(), cut.time()));
    Instant clusterNow = Streams.findLast(backups.keySet().stream()).map(Cut::time).orElse(began);
    String oldEnough = TIME.format(began.minus(age));
    List<String> good = Lists.reverse(names).stream().filter(BackupSeries::isGood).toList();
    int first = 0;
    for (int at = 0; at < good.size(); at++) {
      Optional<Instant> cut = Optional.ofNullable(cuts.get(parent.child(good.get(at)).toString()));
      if (timeIn(good.get(at)).compareTo(oldEnough) > 0
          || cut.filter(clusterNow.minus(age)::isBefore).isPresent()) {
        break;
      }
      first = cut.isPresent() ? at : first;
    }
    return good.subList(first, good.size());
  }

  private static String timeIn(String goodName) {
    return goodName.substring(goodName.indexOf('-') + 1);
  }

  final String nextName(boolean isGood) throws IOException {
    int last =
        names(parent).stream()
            .findFirst()
            .map(name -> Integer.parseInt(name.substring(0, name.indexOf('-'))))
            .orElse(0);
    return String.format(
        Locale.ROOT, "%08d-%s%s", last + 1, TIME.format(began), isGood ? "" : MARKED);
  }

  /** Newest first. */
  public static List<String> names(Place parent) throws IOException {
    return parent.storage().list().stream()
        .filter(NAME.asMatchPredicate())
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  static List<String> complete(Place parent) throws IOException {
    List<String> complete = new ArrayList<>();
    for (String name : names(parent)) {
      if (Checksums.isIn(parent.child(name))) {
        complete.add(name);
      }
    }
    return complete;
  }

  private static boolean isGood(String name) {
    return !name.endsWith(MARKED);
  }
}
