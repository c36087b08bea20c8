package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.copies.LevelFloor;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Purpose;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** One cluster of a pair, as an admin has seen it in one look. Immutable. */
record Site(ClusterConnection link, String name, ReservationSnapshot standing) {
  Site {
    if (standing.shards().stream()
        .anyMatch(shard -> shard.getFeatureLevel() < FeatureLevel.FLOOR)) {
      throw new StandbyRefusal("%s", LevelFloor.refusal(name));
    }
  }

  Site again() {
    return new Site(link, name, link.await(link.client().reservations().look()));
  }

  Lineage lineage() {
    return standing.lineage();
  }

  Optional<StandbyState> state() {
    return StandbyWriter.stateOf(standing.memo());
  }

  /** The record of its last promotion, which stays until it becomes a standby again. */
  Optional<StandbyState> promotion() {
    return state().filter(known -> known.getPhase() == StandbyState.Phase.PROMOTED);
  }

  ClusterRole role() {
    return standing.role().with(state());
  }

  boolean isStandbyOf(Site other) {
    return role() == ClusterRole.STANDBY
        && state().filter(known -> known.getPrimary().equals(other.name())).isPresent();
  }

  /** Whether this cluster is a primary that has replaced {@code other}. */
  boolean succeeds(Site other) {
    return standing.succeeds(other.name(), other.lineage());
  }

  /**
   * Fails with NO_SPACE if any shard would refuse new data. It changes nothing, because a shard
   * with space goes on to refuse the note of a writer that has not reserved it.
   */
  void requireSpace() {
    ReservedWriter outsider = nextWriter(true);
    List<CompletableFuture<Void>> probes =
        IntStream.rangeClosed(1, standing.shards().size())
            .mapToObj(note -> outsider.putNote(note, ByteString.EMPTY))
            .toList();
    probes.forEach(probe -> link.awaitUnless(failure -> failure.code() == Code.RESERVED, probe));
  }

  /** A writer that is newer than all in this look. */
  ReservedWriter nextWriter(boolean isBrief) {
    Reservations reservations = link.client().reservations();
    return link.await(isBrief ? reservations.nextBrief(standing) : reservations.next(standing));
  }

  /** Makes {@code writer} the only one, and then looks at what the earlier ones have left. */
  Site take(ReservedWriter writer, Purpose purpose) {
    link.await(writer.reserve(purpose, 0));
    return again();
  }
}
