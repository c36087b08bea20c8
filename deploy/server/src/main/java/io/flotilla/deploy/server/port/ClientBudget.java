package io.flotilla.deploy.server.port;

import com.sun.management.UnixOperatingSystemMXBean;
import io.flotilla.base.port.PortBudget;
import io.flotilla.base.port.PortLimits;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.deploy.server.metrics.SystemMetrics;
import io.flotilla.shardkv.redis.port.Warnings;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;
import java.util.function.Consumer;

/** Sizes the client port's budget by this process, sweeps it, and reports on it. */
public final class ClientBudget {

  public final PortBudget shared;

  /** The {@code nodes} of the process get equal parts of its open files. */
  ClientBudget(long heapBytes, int nodes) {
    this.shared = new PortBudget(PortLimits.of(heapBytes, openFilesMax() / nodes));
  }

  public void start(EventLoop loop, PrometheusRegistry registry, Consumer<String> warn) {
    SystemMetrics.gauge(
        registry,
        "flotilla_port_client_connections",
        "Open connections on the client port and the Redis API.",
        shared::connections);
    SystemMetrics.gauge(
        registry,
        "flotilla_port_client_connections_left",
        "Remaining capacity for connections that use keys; at 0, the node rejects new clients.",
        shared::freePlaces);
    SystemMetrics.gauge(
        registry,
        "flotilla_port_client_bytes",
        "Memory held for client requests, beyond 16 KiB per connection.",
        shared::heldBytes);
    loop.every(PortBudget.SWEEP_NANOS, shared::sweep);
    Warnings warnings = new Warnings(loop::nanoTime, warn);
    loop.every(
        PortBudget.SWEEP_NANOS,
        () -> shared.shortage().ifPresent(line -> warnings.warn("full", line)));
  }

  private static long openFilesMax() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }
}
