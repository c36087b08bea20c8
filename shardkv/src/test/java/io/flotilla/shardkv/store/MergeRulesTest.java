package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.store.LayerEntry.NamespaceEntry;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.table.TableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Which layers are merged when. */
final class MergeRulesTest {
  private static final Namespace ONE = new Namespace(1, 1);
  private static final Namespace TWO = new Namespace(2, 1);
  private static final long MEGA = 1 << 20;

  private static LayerEntry layer(long megas) {
    return layer(ONE, false, megas);
  }

  private static LayerEntry layer(Namespace namespace, boolean hidesBelow, long megas) {
    TableEntry table = new TableEntry(1, megas * MEGA, 0, 0, 0, 0, megas);
    return new LayerEntry(
        List.of(table), List.of(new NamespaceEntry(namespace, hidesBelow, megas, 0, megas * MEGA)));
  }

  @Test
  void checkpointAbsorbsLayersOfAFewTimesItsSize() {
    List<LayerEntry> layers = List.of(layer(2), layer(10), layer(1_000));
    assertThat(MergeRules.absorbed(layers, MEGA / 10, 0)).isZero();
    assertThat(MergeRules.absorbed(layers, MEGA, 0)).isEqualTo(1);
    assertThat(MergeRules.absorbed(layers, 3 * MEGA, 0)).isEqualTo(1);
    assertThat(MergeRules.absorbed(layers, 12 * MEGA, 0)).isEqualTo(2);
    assertThat(MergeRules.absorbed(layers, 230 * MEGA, 0)).as("too little is stale").isEqualTo(2);
    assertThat(MergeRules.absorbed(layers, 300 * MEGA, 0)).isEqualTo(3);
    assertThat(MergeRules.absorbed(layers, 300 * MEGA, 3)).as("all are being merged").isZero();
  }

  @Test
  void allAreMergedWhenAQuarterIsStale() {
    assertThat(MergeRules.due(List.of())).isZero();
    assertThat(MergeRules.due(List.of(layer(100)))).isZero();
    assertThat(MergeRules.due(List.of(layer(10), layer(10), layer(100)))).isZero();
    assertThat(MergeRules.due(List.of(layer(10), layer(15), layer(100)))).isEqualTo(3);
  }

  @Test
  void deltasAreMergedNearTheirLimit() {
    assertThat(MergeRules.due(List.of(layer(1), layer(5), layer(5), layer(100)))).isEqualTo(3);
  }

  @Test
  void aDroppedNamespaceIsStale() {
    LayerEntry two = layer(TWO, false, 30);
    LayerEntry oldest = new LayerEntry(two.tables(), both(layer(100), two));
    LayerEntry drop = new LayerEntry(List.of(), List.of(new NamespaceEntry(TWO, true, 0, 0, 0)));
    assertThat(MergeRules.due(List.of(drop, oldest))).isEqualTo(2);
  }

  private static List<NamespaceEntry> both(LayerEntry one, LayerEntry two) {
    return List.of(one.namespaces().get(0), two.namespaces().get(0));
  }

  /**
   * A merge may take as long as any number of checkpoints, and none writes much more than it must.
   */
  @Test
  void thereAreNeverMoreThanFourDeltas() {
    SplittableRandom random = new SplittableRandom(1);
    List<LayerEntry> layers = new ArrayList<>();
    int merging = 0;
    int merged = 0;
    for (int i = 0; i < 100_000; i++) {
      long fresh = 1L << random.nextInt(12);
      int absorbed = MergeRules.absorbed(layers, fresh * MEGA, merging);
      replace(layers, 0, absorbed, fresh);
      assertThat(layers).hasSizeLessThanOrEqualTo(1 + MergeRules.DELTAS_MAX);
      if (merging == 0) {
        merged = MergeRules.due(layers);
        merging = merged > 0 ? layers.size() : 0;
      } else if (random.nextInt(5) == 0) {
        replace(layers, layers.size() - merging, merged, 0);
        merging = 0;
      }
    }
  }

  /** Replaces some layers with one, which is never larger than the whole data set. */
  private static void replace(List<LayerEntry> layers, int from, int count, long more) {
    long sum = more;
    List<LayerEntry> taken = layers.subList(from, from + count);
    for (LayerEntry each : taken) {
      sum += each.fileBytes() / MEGA;
    }
    taken.clear();
    layers.add(from, layer(Math.min(sum, 1 << 14)));
  }
}
