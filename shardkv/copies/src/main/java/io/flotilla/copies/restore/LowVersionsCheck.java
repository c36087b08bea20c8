package io.flotilla.copies.restore;

import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.CopySeams;
import java.time.Duration;
import java.util.Arrays;

/**
 * Warns if another cluster's keys come back under their own names without a floor of versions. Only
 * a reservation can set one, and a restore of a prefix or of missing keys stops no writer.
 */
record LowVersionsCheck(FlotillaClient client, CopySeams seams, Restore.Options options) {
  /** Without a cut in this time, the restore warns and goes on. */
  private static final Duration CUT_TIME = Duration.ofSeconds(5);

  void check(SavedVersions saved) {
    boolean keepsNamesAndWriters =
        switch (options.mode()) {
          case CLUSTER, BESIDE -> false;
          case REPLACE -> !options.replacesAll();
          case ONLY_MISSING -> options.into().equals(options.prefix());
        };
    if (keepsNamesAndWriters
        && !seams.await(client.admin().clusterId()).equals(saved.cluster())
        && !hasPassed(saved)) {
      seams.warn(
          "the backup is of another cluster, whose versions and fencing tokens this one may issue"
              + " again; if it takes that cluster's place, restore all keys with --replace-all or"
              + " --overwrite");
    }
  }

  private boolean hasPassed(SavedVersions saved) {
    return seams
        .awaitAtMost(client.cut(), CUT_TIME)
        .map(cut -> Arrays.stream(cut.positions()).allMatch(saved::arePassedBy))
        .orElse(false);
  }
}
