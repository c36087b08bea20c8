package io.flotilla.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.FaultPlan;
import io.flotilla.sim.SimDisk;
import io.flotilla.sim.SimMeter;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares long workloads with a list model, with a crash at every disk mutation. */
@Tag("seeds")
class WalLifeTest {
  private static final FaultPlan TORN_SECTORS =
      new FaultPlan(
          new FaultPlan.Net(0, 0, 0, 0, 0), new FaultPlan.Io(0, 0, 0, 0, 0, 0.5), 2_000, 0);
  private static final int SHORT_LIFE = 50;

  private static final int SUBSETS_MIN = 6;

  /** Together with the checkpoint tests' crashes, ten thousand. */
  private static final long CRASHES = 8_000;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void longWorkloadMatchesTheModel(long seed) {
    WalLife life = new WalLife(seed);
    life.store.open();
    life.writeColdGroups();
    for (int restarts = 0; restarts < 8; restarts++) {
      life.live(100);
      assertThat(life.isAllAcknowledged()).isTrue();
      life.checkReads();
      if (restarts % 2 == 0) {
        life.store.losePower();
      } else {
        life.store.kill();
      }
      life.reopen();
      life.checkReads();
    }
    assertThat(life.store.segments()).hasSizeLessThan(12);
  }

  /** Space comes and goes between any two tasks, so every kind of write meets a full disk. */
  @Test
  void workloadSurvivesAFullCopyOnWriteDisk() {
    int stalls = 0;
    for (int seed = 1; seed <= 30; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      WalLife life = new WalLife(seed);
      SimDisk disk = life.store.disk();
      disk.copyOnWrite();
      life.store.open();
      life.writeColdGroups();
      int[] percentFull = {0};
      life.store.sim.afterEveryEvent(() ->
          disk.capacity(
              random.nextInt(100) < percentFull[0]
                  ? disk.used() + random.nextInt(10_000)
                  : 1 << 30));
      for (int round = 0; round < 6; round++) {
        percentFull[0] = 60;
        life.live(60);
        assertThat(life.isAllAcknowledged()).as("seed %d", seed).isTrue();
        life.checkReads();
        percentFull[0] = 100;
        // Marks overtake waiting appends on a full disk; the model knows only prefixes.
        life.compacts = false;
        life.live(5);
        life.compacts = true;
        stalls += life.isAllAcknowledged() ? 0 : 1;
        life.store.node.crash(random.nextBoolean());
        percentFull[0] = 0;
        disk.capacity(1 << 30);
        life.reopen();
      }
      assertThat(life.store.broken).isEmpty();
    }
    assertThat(stalls).isPositive();
  }

  /** Old and new damage, starts that are cut short, and segments that come and go between them. */
  @Test
  void workloadSurvivesCorruption() {
    for (int seed = 1; seed <= 40; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      WalLife life = new WalLife(seed);
      life.store.open();
      life.writeColdGroups();
      for (int round = 0; round < 6; round++) {
        life.live(40);
        life.store.kill();
        life.corrupt(1 + random.nextInt(3));
        life.store.disk().crashBefore(1 + random.nextInt(40), random.nextBoolean());
        if (life.store.tryOpen(WalStore.STORE)) {
          life.store.kill();
        }
        life.store.disk().crashBefore(Integer.MAX_VALUE, false);
        life.heal();
        life.checkReads();
      }
    }
  }

  @Test
  void acknowledgedRecordsSurviveACrashAtAnyPoint() {
    int calls = callsOfALife();
    assertThat(calls).isGreaterThan(100);
    long crashes = 0;
    for (int subset = 0; subset < SUBSETS_MIN || crashes < CRASHES; subset++) {
      for (int call = 1; call <= calls; call++) {
        crashes += endAt(call, subset, subset > 0);
      }
    }
  }

  /**
   * Crashes at one call and again during recovery, then continues; returns the number of crashes.
   */
  private static long endAt(int call, int subset, boolean powerLoss) {
    WalLife life =
        new WalLife(9 + 1_000L * subset, subset % 2 == 0 ? FaultPlan.NONE : TORN_SECTORS);
    try {
      life.store.disk().crashBefore(call, powerLoss);
      if (life.store.tryOpen(WalStore.STORE)) {
        life.writeColdGroups();
        life.live(SHORT_LIFE);
      }
      if (life.store.node.isAlive()) {
        life.store.losePower();
      }
      life.store.disk().crashBefore(1 + (call + subset) % 7, powerLoss);
      if (life.store.tryOpen(WalStore.STORE)) {
        life.store.kill();
      }
      life.store.disk().crashBefore(Integer.MAX_VALUE, false);
      life.reopen();
      // A killed process leaves its last writes in the page cache only: recovery syncs them.
      life.store.losePower();
      life.reopen();
      life.live(12);
      assertThat(life.isAllAcknowledged()).isTrue();
      life.checkReads();
      life.store.kill();
      life.reopen();
      SimMeter meter = life.store.sim.meter();
      return meter.counted("flotilla_sim_kills_total")
          + meter.counted("flotilla_sim_power_losses_total");
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError("end at call " + call + ", subset " + subset, failure);
    }
  }

  private static int callsOfALife() {
    WalLife life = new WalLife(9);
    life.store.open();
    life.writeColdGroups();
    life.live(SHORT_LIFE);
    return (int) life.store.disk().mutations();
  }
}
