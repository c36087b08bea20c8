package io.flotilla.copies.backup;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.text.KeyText;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.storage.DamagedFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds the backups that retention must spare, because the newer ones have failed to save a
 * collection or a shard. It is asked about each backup of a series, newest first.
 */
final class RetentionGuard {
  private final CopySeams seams;

  /** The collections that are broken in a backup that stays, and in all that were seen after it. */
  private final SortedSet<ByteString> collections = new TreeSet<>(KeyOrder.UNSIGNED);

  /** The shards that all backups so far lack. It is absent until one could be read. */
  private Optional<Set<Integer>> shards = Optional.empty();

  RetentionGuard(CopySeams seams) {
    this.seams = seams;
  }

  /**
   * Whether the next backup may hold the last copy of something.
   *
   * @param backup is empty if it cannot be opened, which does not prove that it is useless
   * @param isKept whether it stays anyway
   */
  boolean mayBeIn(Optional<SavedBackup> backup, boolean isKept) throws IOException {
    if (backup.isEmpty()) {
      return !collections.isEmpty() || !shards.map(Set::isEmpty).orElse(true);
    }
    boolean addsShard = addsShard(backup.get());
    // A marked backup may lack a collection altogether, or have caught a mirror halfway through it.
    if (backup.get().flaw().isPresent()) {
      return addsShard;
    }
    boolean addsCollection = !collections.isEmpty() && addsCollection(backup.get());
    if (isKept) {
      collections.addAll(backup.get().notedBroken());
    }
    return addsShard || addsCollection;
  }

  private boolean addsShard(SavedBackup backup) {
    Set<Integer> missing = new TreeSet<>(backup.manifest().missingShards());
    if (shards.isEmpty()) {
      shards = Optional.of(missing);
      return true;
    }
    return shards.get().retainAll(missing);
  }

  private boolean addsCollection(SavedBackup backup) throws IOException {
    Set<ByteString> broken;
    try {
      broken = backup.broken(seams);
    } catch (DamagedFile unknown) {
      return true;
    }
    List<ByteString> found = collections.stream().filter(key -> !broken.contains(key)).toList();
    for (ByteString key : found) {
      seams.say(
          "%s stays, because it is the last backup before %s broke", backup, KeyText.quoted(key));
    }
    return collections.retainAll(broken);
  }
}
