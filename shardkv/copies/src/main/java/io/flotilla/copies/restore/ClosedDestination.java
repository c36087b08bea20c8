package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservationResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * All keys of a running cluster, which is closed to readers and writers meanwhile. They would
 * otherwise find a mixture of two moments, also long after an interrupted restore.
 */
final class ClosedDestination implements Destination {
  /** No {@link ClusterDestination} has this name, so none takes this restore for its own. */
  private static final ByteString NAME = ByteString.copyFromUtf8("replace-all");

  private final FlotillaClient client;
  private final CopySeams seams;
  private final SurplusKeys surplus;
  private final SavedVersions versions;

  /** A live collection may have the saved id, and pages that its saved head does not name. */
  private final long salt;

  private Optional<ReservationSnapshot> standing = Optional.empty();
  private Optional<ReservedWriter> writer = Optional.empty();
  private List<Long> positions = List.of();

  ClosedDestination(
      FlotillaClient client,
      CopySeams seams,
      SurplusKeys surplus,
      SavedVersions versions,
      long salt) {
    this.client = client;
    this.seams = seams;
    this.surplus = surplus;
    this.versions = versions;
    this.salt = salt;
  }

  @Override
  public Optional<ReservationSnapshot> look() {
    standing = Optional.of(seams.await(client.reservations().look()));
    Restore.refuseSecondary(standing.get().role());
    return standing;
  }

  @Override
  public void begin(RestorePlan plan) {
    ReservationSnapshot seen = standing.orElseThrow();
    writer = Optional.of(new Reserving(client, seams).reserve(seen, 0, /* closes= */ true));
    // The way back from a promotion needs that memo, to find lost writes and removed users.
    if (!seen.hasStandbyMemo()) {
      seams.await(writer.get().remember(NAME, 0, /* isReached= */ false));
    }
    if (plan.versions() == RestorePlan.Versions.RAISED) {
      // The leases end first, because a repetition may find no need for a floor any more.
      // SAFETY a-floor-ends-the-locks: their waiters would get tokens from below the old cluster's
      seams.await(writer.get().endLeases());
      // SAFETY replacements-get-a-floor: the old cluster's versions would be issued again
      seams.await(writer.get().reserve(Purpose.RESTORE, versions.floor(seams.now())));
    }
    positions =
        seams.await(client.reservations().look()).shards().stream()
            .map(ReservationResponse::getCounter)
            .toList();
  }

  @Override
  public boolean replacesLiveKeys() {
    return true;
  }

  @Override
  public CompletableFuture<?> write(Collection<JsonLine.Change> changes) {
    return writer
        .orElseThrow()
        .write(changes.stream().map(each -> each.salted(salt).toRow()).toList());
  }

  @Override
  public void complete() {
    surplus.delete(key -> positions.get(KeySlot.shard(key, positions.size())), this::delete);
  }

  @Override
  public void open() {
    seams.await(writer.orElseThrow().release(0));
  }

  @Override
  public long touched(long records) {
    return records + surplus.deleted();
  }

  @Override
  public String unfinished() {
    return "the cluster may be restored in part and then rejects its clients, so run the command again";
  }

  private long delete(List<KeyValue> rows) {
    if (!rows.isEmpty()) {
      seams.await(
          write(
              rows.stream()
                  .map(row -> new JsonLine.Change(row.getKey(), Optional.empty()))
                  .toList()));
    }
    return rows.size();
  }
}
