package io.flotilla.deploy.server.port;

import com.sun.management.UnixOperatingSystemMXBean;
import io.flotilla.base.port.PortBudget;
import io.flotilla.base.port.PortLimits;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.deploy.server.metrics.SystemMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.function.Consumer;

/** Sizes the client port's budget by this process, sweeps it, and reports on it. */
public final class ClientBudget {
  private static final long QUIET_NANOS = 60_000_000_000L;

  public final PortBudget shared;
  private long nextWarningNanos;

  /** The {@code nodes} of the process get equal parts of its heap and its open files. */
  ClientBudget(int nodes) {
    this.shared =
        new PortBudget(
            PortLimits.of(Runtime.getRuntime().maxMemory() / nodes, openFilesMax() / nodes));
  }

  public void start(EventLoop loop, PrometheusRegistry registry, Consumer<String> warn) {
    SystemMetrics.gauge(
        registry,
        "flotilla_port_client_connections",
        "Open connections of the client port and the Redis port.",
        shared::connections);
    SystemMetrics.gauge(
        registry,
        "flotilla_port_client_connections_left",
        "Further connections that may use keys. At 0, the node refuses new clients.",
        shared::freePlaces);
    SystemMetrics.gauge(
        registry,
        "flotilla_port_client_bytes",
        "Memory held for the calls of clients, above 16 KiB a connection.",
        shared::heldBytes);
    loop.every(PortBudget.SWEEP_NANOS, shared::sweep);
    nextWarningNanos = loop.nanoTime();
    loop.every(PortBudget.SWEEP_NANOS, () -> warnIfFull(loop.nanoTime(), warn));
  }

  private void warnIfFull(long nowNanos, Consumer<String> warn) {
    Optional<String> shortage = shared.shortage();
    if (shortage.isPresent() && nowNanos - nextWarningNanos >= 0) {
      nextWarningNanos = nowNanos + QUIET_NANOS;
      warn.accept(shortage.get());
    }
  }

  private static long openFilesMax() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }
}
