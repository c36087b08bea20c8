package io.flotilla.copies.backup;

import io.flotilla.copies.CopySeams;
import io.flotilla.copies.storage.StoreFailure;
import java.io.IOException;

/** Deletes files only to free their space. */
interface BestEffortDelete {
  void run() throws IOException;

  /**
   * A bucket may forbid deletes to protect its backups, and a backup there is good all the same.
   */
  static void ifAllowed(CopySeams seams, BestEffortDelete cleanup) throws IOException {
    try {
      cleanup.run();
    } catch (StoreFailure refusal) {
      if (refusal.mayPass()) {
        throw refusal;
      }
      seams.warn(refusal.getMessage() + "; files that are no longer needed stay");
    }
  }
}
