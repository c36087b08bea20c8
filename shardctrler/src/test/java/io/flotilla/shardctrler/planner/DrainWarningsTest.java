package io.flotilla.shardctrler.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes 1 and 4 share a zone, and nodes 2 and 3 each have their own. */
final class DrainWarningsTest {
  private static final String WARNING = "after the drain, the loss of one zone";

  private final ModelCluster cluster = new ModelCluster(1);

  @BeforeEach
  void spread() {
    cluster.add("a", "h1");
    cluster.add("b", "h2");
    cluster.add("c", "h3");
    cluster.add("a", "h4");
    cluster.converge();
  }

  @Test
  void theDrainOfAZonesLastNodeIsReportedBeforeItsFirstCopy() {
    cluster.machines.get(3).isDrained = true;

    assertThat(Warnings.of(cluster.facts(), true)).anyMatch(line -> line.contains(WARNING));
    assertThat(Warnings.ofDrain(cluster.facts(), List.of(3), false))
        .singleElement()
        .asString()
        .contains(WARNING);
  }

  @Test
  void aDrainThatKeepsTheZonesIsNotReported() {
    cluster.machines.get(4).isDrained = true;

    assertThat(Warnings.of(cluster.facts(), true)).noneMatch(line -> line.contains("one zone"));
    assertThat(Warnings.ofDrain(cluster.facts(), List.of(4), false)).isEmpty();
  }
}
