package io.flotilla.copies.backup;

import io.flotilla.base.text.Reasons;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.Workers;
import io.flotilla.copies.storage.DamagedFile;
import io.flotilla.copies.storage.Place;
import io.flotilla.copies.storage.Storage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A series in an object store, which has no links, renames or locks. The records of all its backups
 * are in one pool, and a file there is deleted when no backup lists it.
 *
 * <p>Two backups may run at once. Each puts a note into the pool before it chooses its base, and a
 * sweep looks for notes after the old backups are gone. So either the sweep sees the note, or the
 * other backup builds on one that stays.
 */
final class PooledSeries extends BackupSeries {
  private static final String NOTE = "running-";

  /** An older note counts as that of a killed backup. */
  private static final Duration RUNNING_MAX = Duration.ofDays(1);

  private final Storage pool;
  private final String id;
  private String name = PARTIAL;

  PooledSeries(Place parent, CopySeams seams) throws IOException {
    super(parent, seams);
    this.pool = parent.storage().child(StoredFile.POOL);
    this.id = TIME.format(began) + "-" + HexFormat.of().toHexDigits(seams.randomInt());
    parent.child(StoredFile.POOL).write(NOTE + id, new byte[0]);
  }

  /** Whether a command may be adding or pruning a backup. A killed one leaves its note. */
  static boolean hasNotes(Place parent) throws IOException {
    return parent.storage().child(StoredFile.POOL).list().stream()
        .anyMatch(name -> name.startsWith(NOTE));
  }

  @Override
  BackupWriter begin(Optional<SavedBackup> base) {
    String prefix = StoredFile.IN_POOL + BackupWriter.PREFIX + id + "-";
    return new BackupWriter(parent.child(PARTIAL), prefix, base, seams);
  }

  @Override
  Place home(boolean isGood) throws IOException {
    if (isGivenUp()) {
      throw givenUp();
    }
    name = nextName(isGood);
    return parent.child(name);
  }

  /** A backup whose records may be gone must not take the place of a whole one. */
  @Override
  String commit(boolean isGood) throws IOException {
    if (isGivenUp()) {
      BestEffortDelete.ifAllowed(seams, () -> delete(name));
      throw givenUp();
    }
    return name;
  }

  private boolean isGivenUp() throws IOException {
    return !pooled(NOTE).contains(NOTE + id);
  }

  private CopyFailure givenUp() {
    return CopyFailure.unavailable(
        "%s: this backup took over a day, or a clock is wrong, and another one has deleted its files",
        parent.storage());
  }

  @Override
  void delete(String old) throws IOException {
    Storage backup = parent.storage().child(old);
    // SAFETY the-list-goes-first: a part of a backup must not look complete
    backup.delete(Checksums.NAME);
    backup.deleteAll();
  }

  @Override
  void sweep(List<String> kept) throws IOException {
    // What appears after these two looks belongs to a backup that began later.
    Set<String> unused = pooled(BackupWriter.PREFIX);
    List<String> earlier = names(parent);
    // SAFETY sweeps-spare-running-backups: no list names their files or their base yet
    if (mayAnotherRun()) {
      return;
    }
    Set<String> all = new TreeSet<>(kept);
    all.addAll(earlier);
    all.addAll(names(parent));
    List<String> incomplete = new ArrayList<>();
    try {
      for (String backup : all) {
        Place place = parent.child(backup);
        Optional<SavedBackup> saved = SavedBackup.find(place);
        if (saved.isPresent()) {
          Set<String> listed = saved.get().checksums().files().keySet();
          listed.forEach(file -> unused.remove(StoredFile.of(place, file).name()));
        } else if (kept.contains(backup) || showsChecksums(place)) {
          throw DamagedFile.missing(place.storage().path(Checksums.NAME));
        } else if (earlier.contains(backup)) {
          incomplete.add(backup);
        }
      }
    } catch (DamagedFile unknown) {
      // It may need any file, until it is pruned itself.
      seams.warn(Reasons.of(unknown) + "; files that may no longer be needed stay");
      return;
    }
    for (String backup : incomplete) {
      delete(backup);
    }
    Workers.forEach(seams, unused, pool::delete);
    pool.sweep();
  }

  /** One answer that a file is absent is too little to delete a backup for. */
  private static boolean showsChecksums(Place backup) throws IOException {
    return backup.storage().list().contains(Checksums.NAME);
  }

  @Override
  public void close() throws IOException {
    BestEffortDelete.ifAllowed(seams, () -> pool.delete(NOTE + id));
  }

  /** A listing that lacks this backup's own note may lack others too. */
  private boolean mayAnotherRun() throws IOException {
    String oldest = NOTE + TIME.format(began.minus(RUNNING_MAX));
    Set<String> notes = pooled(NOTE);
    boolean isRunning = !notes.contains(NOTE + id);
    for (String note : notes) {
      if (note.compareTo(oldest) < 0) {
        pool.delete(note);
      } else {
        isRunning |= !note.equals(NOTE + id);
      }
    }
    return isRunning;
  }

  private Set<String> pooled(String prefix) throws IOException {
    Set<String> names = new TreeSet<>(pool.list());
    names.removeIf(each -> !each.startsWith(prefix));
    return names;
  }
}
