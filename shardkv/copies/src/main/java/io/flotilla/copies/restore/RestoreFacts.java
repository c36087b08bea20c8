package io.flotilla.copies.restore;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.archive.Replay;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.copies.backup.SavedUsers;
import io.flotilla.copies.tables.CopyMode;
import io.flotilla.copies.tables.TableFacts;
import io.flotilla.v1.SiteRecord;
import io.flotilla.v1.UserList;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * All that a {@link RestorePlan} follows from.
 *
 * @param isComplete whether the backup has all keys of one moment
 * @param savedUsers those of the restored moment
 * @param liveUsers those of the cluster. Empty without TLS, and where no user could be restored
 */
record RestoreFacts(
    Restore.Options options,
    CopyMode mode,
    Cluster cluster,
    boolean isComplete,
    UserList savedUsers,
    Optional<UserList> liveUsers,
    List<TableFacts> tables) {

  /** Without a cut in this time, the versions count as low. */
  private static final Duration CUT_TIME = Duration.ofSeconds(5);

  /** Whose backup it is, seen from the cluster that is restored. */
  enum Origin {
    OWN,
    /** Its standby's, or that of a primary from which it has taken over. */
    RELATED,
    FOREIGN
  }

  /**
   * The cluster that is restored. Only a restore of all keys asks whether the caller is an admin,
   * and only an admin learns of related clusters and of data.
   *
   * @param servesData whether it is a primary with keys, and not in the middle of a restore
   * @param hasHigherVersions whether it issues only versions above those of the backup's cluster
   */
  record Cluster(boolean isAdmin, Origin origin, boolean servesData, boolean hasHigherVersions) {}

  /**
   * Asks the cluster, and changes nothing.
   *
   * @param standing what {@link Destination#look} has returned
   */
  static RestoreFacts gather(
      FlotillaClient client,
      CopySeams seams,
      SelectedRecords records,
      Optional<Replay> replay,
      Optional<ReservationSnapshot> standing,
      List<TableFacts> tables) {
    Restore.Options options = records.options();
    SavedBackup backup = records.backup();
    SavedVersions versions = SavedVersions.of(backup, replay);
    Cluster cluster =
        standing.isPresent()
            ? asAdmin(client, seams, versions, standing.get())
            : asWriter(client, seams, options, versions);
    UserList saved = replay.flatMap(Replay::users).orElse(backup.users());
    Optional<UserList> live =
        cluster.isAdmin && options.withUsers() && saved.getUsersCount() > 0
            ? SavedUsers.export(client, seams)
            : Optional.empty();
    return new RestoreFacts(
        options, modeOf(options, backup), cluster, backup.flaw().isEmpty(), saved, live, tables);
  }

  /** No key is deleted for a backup that lacks shards. */
  static CopyMode modeOf(Restore.Options options, SavedBackup backup) {
    if (options.mode() == Restore.Mode.ONLY_MISSING) {
      return CopyMode.ADD_MISSING;
    } else if (options.mode() != Restore.Mode.REPLACE || backup.manifest().lacksShards()) {
      return CopyMode.OVERWRITE;
    }
    return options.replacesAll() ? CopyMode.REPLACE_ALL : CopyMode.REPLACE;
  }

  private static Cluster asAdmin(
      FlotillaClient client,
      CopySeams seams,
      SavedVersions versions,
      ReservationSnapshot standing) {
    CompletableFuture<List<SiteRecord>> asked = client.admin().sites();
    String id = seams.await(client.admin().clusterId());
    List<SiteRecord> sites = seams.await(asked);
    Origin other = versions.areRelatedTo(standing, sites) ? Origin.RELATED : Origin.FOREIGN;
    return new Cluster(
        true,
        id.equals(versions.cluster()) ? Origin.OWN : other,
        standing.role() == ClusterRole.PRIMARY && new Reserving(client, seams).hasData(standing),
        versions.areContinuedBy(id, standing, sites));
  }

  private static Cluster asWriter(
      FlotillaClient client, CopySeams seams, Restore.Options options, SavedVersions versions) {
    boolean isOwn = seams.await(client.admin().clusterId()).equals(versions.cluster());
    boolean hasHigherVersions =
        isOwn
            || (options.keepsNames()
                && seams
                    .awaitAtMost(client.cut(), CUT_TIME)
                    .map(cut -> Arrays.stream(cut.positions()).allMatch(versions::arePassedBy))
                    .orElse(false));
    return new Cluster(false, isOwn ? Origin.OWN : Origin.FOREIGN, false, hasHigherVersions);
  }
}
