package io.flotilla.bench.simulation.copies.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.Epochs;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.cluster.SimStandby;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.SiteNote;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each cluster knows its standbys and its unfenced predecessors, also if there are three. */
@Tag("slow")
final class KnownSitesTest extends TwoSites {
  @Test
  void aPrimaryKnowsItsStandbyUntilThatIsDetached() {
    follow();
    simulation.runFor(25 * SECOND);

    SiteNote note = await(east.operator().admin().sites()).get(0);
    assertThat(note.getEndpointsList()).isEqualTo(west.addresses());
    assertThat(note.getFeatureLevel()).isGreaterThanOrEqualTo(FeatureLevel.SIXTH);
    assertThat(east.trueMillis() - note.getMomentMs()).isBetween(0L, 11_000L);

    await(commands.promote(false).end());
    assertThat(notes(east)).isEmpty();
    assertThat(notes(west)).isEmpty();
    assertThat(isOpen(east)).isTrue();
  }

  @Test
  void theNotesTurnRoundAtASwitch() {
    follow().kill();

    await(commands.switchOver(east, west, this).end());

    assertThat(notes(east)).isEmpty();
    assertThat(notes(west)).containsExactly("STANDBY " + east.id());
  }

  @Test
  void aPredecessorIsNotedUntilTheMirrorHasFencedIt() {
    follow().kill();
    promoteWithout(east, west);
    assertThat(notes(west)).containsExactly("PREDECESSOR " + east.id());

    follow();

    assertThat(notes(west)).containsExactly("STANDBY " + east.id());
  }

  @Test
  void aDemotedPrimaryIsNotedUntilItFollows() {
    follow().kill();
    await(promote(west, false).end());
    assertThat(notes(west)).containsExactly("DEMOTED " + east.id());

    follow();

    assertThat(notes(west)).containsExactly("STANDBY " + east.id());
  }

  @Test
  void aSecondStandbyFollowsPlannedSwitchesAndCanTakeOver() {
    put(east, "a", "east");
    SimStandby.Job<Void> second = follow();
    SimCluster north = standbyOf(east);

    await(commands.switchOver(east, north, this).end());
    put(north, "a", "north");
    until(() -> comparisons == 1);
    simulation.runFor(3 * SECOND);
    assertThat(second.isRunning()).isTrue();
    assertThat(rows(west)).containsExactly("a=north");

    second.kill();
    await(commands.switchOver(north, east, this).end());
    await(commands.switchOver(east, north, this).end());
    put(north, "a", "again");
    second = follow();
    simulation.runFor(3 * SECOND);
    assertThat(second.isRunning()).isTrue();
    assertThat(rows(west)).containsExactly("a=again");

    await(promote(west, false).end());
    assertThat(isOpen(north)).isFalse();
    assertThat(notes(west)).containsExactly("DEMOTED " + north.id());
  }

  @Test
  void aSwitchDoesNotHideAnEarlierJumpOfThePrimary() {
    put(east, "a", "east");
    follow().kill();
    // The counters jump as they do at a forced recovery.
    Reservations reservations = east.operator().reservations();
    await(
        await(reservations.reserve(await(reservations.look()), Purpose.RESTORE, 5 * Epochs.CHANGES))
            .release(0));
    put(east, "a", "other");
    await(commands.switchOver(east, standbyOf(east), this).end());

    assertRefused(commands.mirror(INTERVAL, this), "the primary has changed its role");
    assertThat(rows(west)).containsExactly("a=east");
  }

  @Test
  void aPredecessorIsFencedAfterSeveralPromotions() {
    put(east, "a", "east");
    follow().kill();
    promoteWithout(east, west);
    put(west, "b", "west");
    SimCluster north = standbyOf(west);
    await(commands.switchOver(west, north, this).end());
    assertThat(notes(north)).contains("PREDECESSOR " + east.id());
    assertThat(notes(west)).isEmpty();
    put(east, "a", "lost");

    await(commands.naming(east, () -> promote(north, false)).end());

    assertThat(isOpen(east)).isFalse();
    assertThat(notes(north))
        .containsExactlyInAnyOrder("STANDBY " + west.id(), "DEMOTED " + east.id());
    mirrorAndUndo(north, east);
    until(() -> !lost.isEmpty());
    assertThat(lost).containsExactly("a=lost");
  }

  @Test
  void aPromotionFailsIfTheNamedClusterStaysOpen() {
    SimCluster stranger = new SimStandby(east, shape(2), "north-").cluster();
    follow().kill();

    assertRefused(commands.naming(stranger, () -> promote(west, false)), "has not taken over from");

    assertThat(isOpen(stranger)).isTrue();
    assertThat(isOpen(east)).isFalse();
  }

  private SimCluster standbyOf(SimCluster primary) {
    SimCluster north = new SimStandby(east, shape(2), "north-").cluster();
    commands.mirror(primary, north, INTERVAL, Optional.empty(), this);
    simulation.runFor(3 * SECOND);
    return north;
  }
}
