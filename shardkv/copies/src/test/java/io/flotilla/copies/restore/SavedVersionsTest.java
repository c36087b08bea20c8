package io.flotilla.copies.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.shard.Epochs;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.SiteRecord;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which clusters may go on with their versions after a restore of a backup of {@code east}. */
final class SavedVersionsTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
  private static final Lineage UNRELATED = Lineage.getDefaultInstance();

  private final SavedVersions saved = savedAt(10, 20);

  @Test
  void itsOwnClusterGoesOnUnlessAShardIsBehindTheBackup() {
    assertThat(saved.areContinuedBy("east", at(UNRELATED, 10, 25), List.of())).isTrue();
    assertThat(saved.areContinuedBy("east", at(UNRELATED, 9, 25), List.of())).isFalse();
  }

  @Test
  void aFloorThatHasReachedOnlySomeShardsIsSetAgain() {
    long floor = saved.floor(NOW);

    assertThat(saved.areContinuedBy("east", at(UNRELATED, floor, 25), List.of())).isFalse();
    assertThat(saved.areContinuedBy("east", at(UNRELATED, floor, floor), List.of())).isTrue();
  }

  @Test
  void anUnrelatedClusterNeedsAFloorAlthoughItHasPassedTheBackup() {
    assertThat(saved.areContinuedBy("west", at(UNRELATED, 500, 500), List.of())).isFalse();
  }

  @Test
  void aSuccessorGoesOnUnlessItsPredecessorHasOvertakenIt() {
    Lineage afterEast = Lineage.newBuilder().addPredecessors("east").build();
    ReservationSnapshot west = at(afterEast, Epochs.CHANGES, Epochs.CHANGES);

    assertThat(saved.areContinuedBy("west", west, List.of())).isTrue();
    assertThat(savedAt(saved.floor(NOW), saved.floor(NOW)).areContinuedBy("west", west, List.of()))
        .isFalse();
  }

  @Test
  void aPrimaryGoesOnAfterABackupOfItsStandbyUnlessThatWasPromoted() {
    List<SiteRecord> sites =
        List.of(
            SiteRecord.newBuilder()
                .setCluster("east")
                .setRelation(SiteRecord.Relation.STANDBY)
                .build());
    ReservationSnapshot west = at(UNRELATED, 10, 20);
    long following = 20 + Epochs.CHANGES;
    long promoted = saved.floor(NOW);

    assertThat(savedAt(following, following).areContinuedBy("west", west, sites)).isTrue();
    assertThat(savedAt(promoted, promoted).areContinuedBy("west", west, sites)).isFalse();
  }

  private static SavedVersions savedAt(long first, long second) {
    Cut cut = Cut.of("east", NOW, first, second);
    return new SavedVersions("east", Optional.of(cut), Math.max(first, second), 1);
  }

  private static ReservationSnapshot at(Lineage lineage, long... counters) {
    return new ReservationSnapshot(
        Arrays.stream(counters)
            .mapToObj(counter ->
                ReservationResponse.newBuilder().setCounter(counter).setLineage(lineage).build())
            .toList());
  }
}
