package io.flotilla.bench.simulation.copies.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.cluster.SimStandby;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.v1.Purpose;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An old primary is fenced, and becomes a standby only when its lost writes are saved. */
@Tag("slow")
final class WayBackTest extends TwoSites {
  @Test
  void theMirrorDemotesAPrimaryThatReturnsAndTurnsRound() {
    SimStandby.Job<Void> mirror = follow();
    stop(east);
    await(promote(west, false).end());
    assertThat(warnings).anyMatch(line -> line.contains("is not demoted"));
    put(west, "a", "west");
    simulation.runFor(30 * SECOND);

    restart(east);

    assertThat(isOpen(east)).isFalse();
    assertThat(rows(east)).containsExactly("a=west");
    assertThat(mirror.isRunning()).isTrue();
  }

  @Test
  void lostWritesAreSavedBeforeOnlyTheChangedKeysAreCopied() {
    diverge();
    List<String> before = rows(east);
    assertRefused(commands.mirror(INTERVAL, this), "--lost-writes");
    assertThat(rows(east)).isEqualTo(before);

    goBack();

    assertThat(comparisons).isZero();
    assertThat(copied).isEqualTo(7);
  }

  @Test
  void withoutItsHistoryTheOldPrimaryIsCompared() {
    diverge();
    Reservations reservations = east.operator().reservations();
    await(reservations.reserve(await(reservations.look()), Purpose.DEMOTED, 1_000));

    goBack();

    assertThat(comparisons).isOne();
    assertThat(copied).isEqualTo(6);
  }

  private void diverge() {
    IntStream.range(0, 30).forEach(key -> put(east, "k" + key, "old"));
    follow().kill();
    put(east, "k1", "east");
    put(east, "k2", "east");
    put(east, "new", "east");
    await(east.operator().delete("k3"));
    await(promote(west, false).end());
    assertThat(isOpen(east)).isFalse();
    put(west, "k2", "west");
    put(west, "k4", "west");
    await(west.operator().delete("k5"));
    copied = 0;
  }

  private void goBack() {
    mirrorAndUndo(west, east);
    awaitCuts();
    assertThat(lost).containsExactlyInAnyOrder("k1=east", "k2=east", "new=east", "k3 deleted");
    assertThat(rows(east)).isEqualTo(rows(west)).hasSize(29);
    await(commands.switchOver(west, east, this).end());
    assertThat(isOpen(east)).isTrue();
  }
}
