package io.flotilla.deploy.server.metrics;

import com.google.common.base.Suppliers;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.deploy.config.ServerConfig;
import io.flotilla.deploy.server.os.Resources;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** The metrics that are read at each scrape: JVM, process, disk and readiness. Any thread. */
public final class SystemMetrics {
  private SystemMetrics() {}

  public static void register(
      PrometheusRegistry registry,
      Supplier<ServerConfig> config,
      Disk disk,
      BooleanSupplier isReady) {
    gauge(
        registry,
        "flotilla_node_ready",
        "1 if /readyz returns 200.",
        () -> isReady.getAsBoolean() ? 1 : 0);
    gauge(
        registry,
        "flotilla_disk_size_bytes",
        "Size of the data volume, or limits.disk if that is less.",
        () -> (double) sizeBytes(config.get()));
    gauge(
        registry,
        "flotilla_disk_available_bytes",
        "Free space on the data volume, minus limits.disk-reserve and capped by limits.disk.",
        () -> freeBytes(disk));
    Info.builder()
        .name("flotilla_build_info")
        .help("Release that this node runs.")
        .labelNames("version")
        .register(registry)
        .addLabelValues(Resources.version());
    // The management beans are slow to load, so the first scrape loads them and not the start.
    Supplier<PrometheusRegistry> jvm = Suppliers.memoize(SystemMetrics::jvm);
    MultiCollector lazy = () -> jvm.get().scrape();
    registry.register(lazy);
  }

  public static long sizeBytes(ServerConfig config) {
    long limit = config.diskBytes() == 0 ? Long.MAX_VALUE : config.diskBytes();
    return Math.min(limit, config.dir().toFile().getTotalSpace());
  }

  public static double freeBytes(Disk disk) {
    try {
      return (double) disk.freeSpace();
    } catch (DiskException unknown) {
      return Double.NaN;
    }
  }

  private static PrometheusRegistry jvm() {
    PrometheusRegistry registry = new PrometheusRegistry();
    JvmMemoryMetrics.builder().register(registry);
    JvmBufferPoolMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    ProcessMetrics.builder().register(registry);
    return registry;
  }

  public static void gauge(
      PrometheusRegistry registry, String name, String help, DoubleSupplier value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(sample -> sample.call(value.getAsDouble()))
        .register(registry);
  }
}
