package io.flotilla.copies.restore;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.ResumeCheck;
import io.flotilla.copies.storage.Place;

/** Keeps a restore to the latest cut from bringing back, unnoticed, what its cluster has undone. */
record LostHistoryCheck(FlotillaClient client, CopySeams seams, Restore.Options options) {
  /** A restore that only adds keys gets a warning, because it is the repair after a recovery. */
  void check(Place series, Cut latest) {
    // SAFETY latest-is-of-this-history: the restore would bring back writes that were undone
    if (isUndone(latest)) {
      String cause =
          series + ": ends with writes that this cluster lost when it went back to older data";
      if (options.mode() != Restore.Mode.ONLY_MISSING && options.mode() != Restore.Mode.BESIDE) {
        throw CopyFailure.refused(
            "%s, so nothing was changed; --to %s brings them back, and a new backup leaves them behind",
            cause, latest.time());
      }
      seams.warn(cause + "; the restore includes them");
    }
  }

  /** Only the series' own cluster can tell, until a backup of its new history exists. */
  private boolean isUndone(Cut cut) {
    return seams.await(client.admin().clusterId()).equals(cut.cluster())
        && seams.await(ResumeCheck.isUndone(client, options.into(), cut.token()));
  }
}
