package io.flotilla.shardkv.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.store.StoreScript;
import io.flotilla.shardkv.store.StoreWorld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A crash at every change a store makes to its disk leaves an old state or a new one, whole. */
final class CheckpointCrashTest {
  private static final int SEEDS_MIN = 4;

  /** Together with the log's tests, this makes ten thousand. */
  private static final long POWER_LOSSES = 2_000;

  @Test
  void interruptedScriptIncludesMerges() throws Exception {
    StoreWorld world = new StoreWorld(1);
    new StoreScript(world).run();
    assertThat(world.simulation.meter().counted("flotilla_store_checkpoint_seconds")).isEqualTo(5);
    assertThat(world.simulation.meter().counted("flotilla_store_merge_seconds")).isPositive();
  }

  @Test
  @Tag("slow")
  void aKilledProcessLeavesOneWholeState() throws Exception {
    long crashes = 0;
    while (crashAt(crashes + 1, false, 1)) {
      crashes++;
    }
    assertThat(crashes).isGreaterThan(50);
  }

  @Test
  @Tag("slow")
  void aPowerLossLeavesOneWholeState() throws Exception {
    long losses = 0;
    for (long seed = 1; seed <= SEEDS_MIN || losses < POWER_LOSSES; seed++) {
      for (long change = 1; crashAt(change, true, seed); change++) {
        losses++;
      }
    }
  }

  /** Returns false if the script ends before that change. */
  private static boolean crashAt(long change, boolean powerLoss, long seed) throws Exception {
    StoreWorld world = new StoreWorld(seed * 1_000_003 + change);
    StoreScript script = new StoreScript(world);
    world.disk().crashBefore(change, powerLoss);
    script.run();
    if (world.node.isAlive()) {
      return false;
    }
    world.restart();
    script.goOn();
    return true;
  }
}
