package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.copies.collections.BrokenCollections;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Keeps the collections that are broken at the restored moment away from live keys. An empty
 * cluster or prefix gets them as they are, because their other pages may be all that is left. Any
 * thread, after {@link #check}.
 */
final class BrokenCollectionFilter {
  private final CopySeams seams;
  private final Restore.Options options;
  private final Set<ByteString> leftOut = new LinkedHashSet<>();

  BrokenCollectionFilter(CopySeams seams, Restore.Options options) {
    this.seams = seams;
    this.options = options;
  }

  /** Names the broken ones. A restore that replaces keys is refused without the user's consent. */
  void check(SavedBackup backup, Restore.Sequel sequel) throws IOException {
    boolean replaces = options.mode() == Restore.Mode.REPLACE || options.overwrites();
    if (!replaces && options.mode() != Restore.Mode.ONLY_MISSING) {
      BrokenCollections.name(brokenIn(backup), backup, seams::warn);
      return;
    }
    Set<ByteString> broken =
        ArchivedCollections.brokenAfter(backup, brokenIn(backup), sequel, options::chooses);
    if (broken.isEmpty()) {
      return;
    }
    BrokenCollections.name(broken, "the saved data", seams::warn);
    if (replaces && !options.accepts(RestoreRisk.INCOMPLETE_BACKUP)) {
      throw CopyFailure.refused(
          "%s: would bring %s, so nothing was changed; restore an earlier backup, or only the other"
              + " keys with --accept-incomplete",
          backup, BrokenCollections.count(broken));
    }
    seams.warn(
        "the restore leaves out " + BrokenCollections.count(broken) + "; try an earlier backup");
    // SAFETY broken-collections-replace-nothing: the live one may be the only whole copy
    leftOut.addAll(broken);
  }

  /** Whether the restore must neither write this saved row, nor delete the live key of its name. */
  boolean isLeftOut(ByteString key) {
    return !leftOut.isEmpty() && leftOut.contains(PageKey.ownerOf(key));
  }

  private Set<ByteString> brokenIn(SavedBackup backup) throws IOException {
    Set<ByteString> broken = backup.broken(seams);
    broken.removeIf(key -> !options.chooses(key));
    return broken;
  }
}
