package io.flotilla.deploy.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.flotilla.base.port.PortBudget;
import io.flotilla.base.port.PortLimits;
import io.flotilla.base.runtime.EventLoop;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;

/** Sizes the client port's budget by this process, sweeps it, and reports it as metrics. */
final class ClientBudget {
  private ClientBudget() {}

  /** The {@code nodes} of the process get equal parts of its heap and its open files. */
  static PortBudget start(EventLoop loop, PrometheusRegistry registry, int nodes) {
    PortBudget budget =
        new PortBudget(
            PortLimits.of(Runtime.getRuntime().maxMemory() / nodes, openFilesMax() / nodes));
    SystemMetrics.gauge(
        registry,
        "flotilla_port_client_connections",
        "Open connections of the client port and the Redis port.",
        budget::connections);
    SystemMetrics.gauge(
        registry,
        "flotilla_port_client_bytes",
        "Memory held for the calls of clients, above 16 KiB a connection.",
        budget::heldBytes);
    loop.every(PortBudget.SWEEP_NANOS, budget::sweep);
    return budget;
  }

  private static long openFilesMax() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }
}
