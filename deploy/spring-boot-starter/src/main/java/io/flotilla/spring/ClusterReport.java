package io.flotilla.spring;

import io.flotilla.embedded.FlotillaNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** What {@code ctl health} says about an embedded cluster, for the Actuator. Thread-safe. */
final class ClusterReport {
  private static final Duration LIFE = Duration.ofSeconds(5);

  private final FlotillaNode node;
  private final Supplier<FlotillaNode.Health> health;

  ClusterReport(FlotillaNode node) {
    this.node = node;
    this.health = new Cached<>(node::health, LIFE);
  }

  FlotillaNode.Health health() {
    return health.get();
  }

  /** They do not change the indicator's status: an instance that is taken out mends nothing. */
  Map<String, Object> details() {
    FlotillaNode.Health now = health();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("node", node.notReady().orElse("ready"));
    details.put("cluster", now.status());
    details.put("summary", now.summary());
    details.put("failuresTolerated", now.failuresTolerated());
    details.put("problems", now.problems());
    return details;
  }
}
