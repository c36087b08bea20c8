package io.flotilla.spring;

import io.flotilla.embedded.FlotillaNode;
import io.flotilla.embedded.FlotillaNode.Metric;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Shows the health of an embedded cluster, and the metrics of its node, in a registry. */
final class NodeMeters implements MeterBinder {
  private static final Duration LIFE = Duration.ofSeconds(1);
  private static final List<String> STATUSES = List.of("ok", "degraded", "unavailable", "unknown");

  private final ClusterReport report;
  private final Supplier<Map<Series, Metric>> metrics;

  private record Series(String name, Map<String, String> labels) {}

  NodeMeters(FlotillaNode node, ClusterReport report) {
    this.report = report;
    this.metrics = new Cached<>(() -> bySeries(node.metrics()), LIFE);
  }

  /** A node has all its series from its start. */
  @Override
  public void bindTo(MeterRegistry registry) {
    for (String status : STATUSES) {
      Gauge.builder("flotilla.health.status", () -> report.health().status().equals(status) ? 1 : 0)
          .tag("status", status)
          .register(registry);
    }
    Gauge.builder("flotilla.health.failures.tolerated", () -> report.health().failuresTolerated())
        .register(registry);
    metrics.get().forEach((series, first) -> bind(series, first, registry));
  }

  private void bind(Series series, Metric first, MeterRegistry registry) {
    String name = series.name().replace('_', '.');
    List<Tag> tags =
        series.labels().entrySet().stream()
            .map(each -> Tag.of(each.getKey(), each.getValue()))
            .toList();
    switch (first.kind()) {
      case GAUGE ->
          Gauge.builder(name, metrics, all -> all.get().getOrDefault(series, first).value())
              .tags(tags)
              .register(registry);
      case COUNTER ->
          FunctionCounter.builder(
                  name, metrics, all -> all.get().getOrDefault(series, first).value())
              .tags(tags)
              .register(registry);
      case TIMER ->
          FunctionTimer.builder(
                  name.replaceFirst("\\.seconds$", ""),
                  metrics,
                  all -> all.get().getOrDefault(series, first).count(),
                  all -> all.get().getOrDefault(series, first).value(),
                  TimeUnit.SECONDS)
              .tags(tags)
              .register(registry);
    }
  }

  private static Map<Series, Metric> bySeries(List<Metric> all) {
    Map<Series, Metric> found = new HashMap<>();
    all.forEach(each -> found.put(new Series(each.name(), each.labels()), each));
    return found;
  }
}
