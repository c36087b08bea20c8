package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.archive.Replay;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.copies.line.JsonLine;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A whole cluster. It is reserved while it loads, which keeps other writers out and raises its
 * versions. A cluster that cannot be reserved gets ordinary puts.
 */
final class ClusterDestination implements Destination {
  /** A backup's id, and what {@link #nameOf} adds to it. */
  private static final Pattern NAME_WITH_TIME = Pattern.compile("[0-9a-f]{64}([-0-9T:.]+Z)");

  private final FlotillaClient client;
  private final CopySeams seams;
  private final Restore.Options options;
  private final SavedBackup backup;
  private final LiveWriter unreserved;

  /** The archived changes that follow the backup, in a restore to a moment. */
  private final Optional<Replay> replay;

  /** Marks the reservation, so that the same restore can be repeated and no other is mixed in. */
  private final ByteString name;

  private final boolean isAdmin;
  private final Reserving reserving;
  private Optional<ReservationSnapshot> lastSeen = Optional.empty();
  private Optional<ReservedWriter> writer = Optional.empty();
  private Optional<RestoredParts> parts = Optional.empty();
  private boolean mayBeReserved;

  ClusterDestination(
      FlotillaClient client,
      CopySeams seams,
      LiveWriter unreserved,
      Restore.Options options,
      SavedBackup backup,
      Optional<Replay> replay) {
    this.client = client;
    this.seams = seams;
    this.options = options;
    this.backup = backup;
    this.unreserved = unreserved;
    this.replay = replay;
    this.name =
        ByteString.copyFromUtf8(backup.id() + replay.map(ClusterDestination::nameOf).orElse(""));
    this.reserving = new Reserving(client, seams);
    this.isAdmin = reserving.isAllowed();
    look();
  }

  @Override
  public void begin(RestorePlan plan) {
    if (plan.reserves()) {
      reserve(lastSeen.orElseThrow());
    }
  }

  @Override
  public boolean isReserved() {
    return writer.isPresent();
  }

  @Override
  public boolean replacesLiveKeys() {
    // Without a salt the cluster was empty at first, so its keys are from an earlier run.
    return options.accepts(RestoreRisk.OVERWRITE) && parts.map(own -> own.salt() != 0).orElse(true);
  }

  @Override
  public Optional<RestoredParts> parts() {
    return parts;
  }

  @Override
  public CompletableFuture<?> write(Collection<JsonLine.Change> changes) {
    long salt = parts.map(RestoredParts::salt).orElse(0L);
    return writer.isPresent()
        ? writer.get().write(changes.stream().map(each -> each.salted(salt).toRow()).toList())
        : unreserved.write(changes);
  }

  @Override
  public void complete() {
    seams.await(unreserved.finish());
  }

  @Override
  public void open() {
    if (writer.isPresent()) {
      seams.await(writer.get().release(0));
      mayBeReserved = false;
    }
  }

  @Override
  public String unfinished() {
    return mayBeReserved
        ? "the cluster may be restored in part and then rejects its clients, so run the command"
            + " again"
        : "the cluster may be restored in part, so run the command again with --overwrite";
  }

  @Override
  public Optional<ReservationSnapshot> look() {
    if (isAdmin) {
      ReservationSnapshot standing = seams.await(client.reservations().look());
      requireFit(standing);
      lastSeen = Optional.of(standing);
      return lastSeen;
    }
    if (!options.accepts(RestoreRisk.OVERWRITE)) {
      throw CopyFailure.refused(
          "%s, so the restore could neither keep clients out, nor raise the versions, nor bring"
              + " back the users; log in as an admin, or give --overwrite to write only the keys",
          Reserving.NO_ADMIN);
    }
    return Optional.empty();
  }

  private void requireFit(ReservationSnapshot standing) {
    if (standing.role().isSecondary()) {
      throw CopyFailure.refused(
          "the cluster is %s; restore into a new one", standing.role().words());
    }
    if (options.accepts(RestoreRisk.OVERWRITE) || !reserving.hasData(standing)) {
      return;
    }
    if (standing.role() == ClusterRole.PRIMARY && RestoredParts.isNamed(standing, name)) {
      throw CopyFailure.refused(
          "the cluster holds data, because this restore has written all its keys before;"
              + " --overwrite writes them again, and adds the users if they are missing");
    }
    if (standing.role() == ClusterRole.PRIMARY) {
      throw holdsData();
    }
    if (!RestoredParts.isNamed(standing, name)) {
      throw CopyFailure.refused(
          "the cluster holds a part of another restore; rerun that one%s, use a new cluster,"
              + " or mix the two with --overwrite",
          timeOfEarlier(standing).map(time -> " with --to " + time).orElse(""));
    }
  }

  /**
   * The cut that the unfinished restore went to, which {@code --to latest} may have left behind.
   */
  private Optional<String> timeOfEarlier(ReservationSnapshot standing) {
    if (RestoredParts.isNamed(standing, ByteString.copyFromUtf8(backup.id()))) {
      return backup.cut().map(cut -> cut.time().toString());
    }
    Matcher earlier = NAME_WITH_TIME.matcher(standing.memo().toStringUtf8());
    return earlier.lookingAt() ? Optional.of(earlier.group(1)) : Optional.empty();
  }

  private void reserve(ReservationSnapshot seen) {
    SavedVersions versions = SavedVersions.of(backup, replay);
    long floor = versions.floor(seams.now());
    boolean isEmpty = !options.accepts(RestoreRisk.OVERWRITE) && !reserving.hasData(seen);
    mayBeReserved = true;
    // A key that is not restored yet would read as absent. Only live keys are worth serving.
    boolean closes = seen.rows() == 0 || seen.isClosed() || !options.accepts(RestoreRisk.OVERWRITE);
    ReservedWriter reserved = reserving.reserve(seen, floor, closes);
    ReservationSnapshot held = seams.await(client.reservations().look());
    if (isEmpty && reserving.hasData(held)) {
      seams.await(reserved.release(0));
      throw holdsData();
    }
    // An earlier run may have set its floor, and stopped before it had ended the leases.
    boolean mayHaveLowTokens =
        isEmpty
            || seen.role() == ClusterRole.RESTORING
            || !versions.arePassedBy(seen.lowestCounter());
    if (mayHaveLowTokens && held.rows() > 0) {
      // Their holders and waiters would go on with tokens from below the restored versions.
      seams.await(reserved.endLeases());
    }
    writer = Optional.of(reserved);
    long moment = backup.cut().map(cut -> cut.time().toEpochMilli()).orElse(0L);
    // A live collection may have the saved id, and pages that its saved head does not name.
    long salt = seen.rows() == 0 || isEmpty ? 0 : unreserved.salt();
    RestoredParts stored = new RestoredParts(seams, reserved, name, moment, salt);
    // A forced recovery may also have come between the look and the reservation.
    if (seen.isWhole() && !held.isRecovered()) {
      stored.inherit(seen);
    }
    stored.begin(seen);
    parts = Optional.of(stored);
  }

  /** Tells two restores of one backup apart. */
  private static String nameOf(Replay replay) {
    return replay.reached().equals(replay.base()) ? "" : replay.reached().time().toString();
  }

  private static CopyFailure holdsData() {
    return CopyFailure.refused(
        "the cluster holds data; name a new one with --endpoints, or see --prefix, --replace-all"
            + " or --overwrite");
  }
}
