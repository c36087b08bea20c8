package io.flotilla.telemetry;

import io.flotilla.client.CallListener;
import io.flotilla.client.CallReport;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the timer {@code flotilla.client.calls} by call and result, and the counters {@code
 * flotilla.client.attempts}, {@code .retries}, {@code .redirects} and {@code .reruns} by call.
 */
public final class MicrometerListener implements CallListener {
  private record Kind(String call, String result) {}

  private record Meters(
      Timer calls, Counter attempts, Counter retries, Counter redirects, Counter reruns) {}

  private final MeterRegistry registry;

  /** A look-up in the registry would build and sort the tags for every call. */
  private final Map<Kind, Meters> meters = new ConcurrentHashMap<>();

  /** A listener that records in {@code registry}. */
  public MicrometerListener(MeterRegistry registry) {
    this.registry = registry;
  }

  @Override
  public void ended(CallReport report) {
    Meters own = meters.computeIfAbsent(new Kind(report.call(), report.result()), this::register);
    own.calls().record(report.latency());
    own.attempts().increment(report.attempts());
    own.retries().increment(report.retries());
    own.redirects().increment(report.redirects());
    own.reruns().increment(Math.max(0, report.runs() - 1));
  }

  private Meters register(Kind kind) {
    return new Meters(
        registry.timer("flotilla.client.calls", "call", kind.call(), "result", kind.result()),
        registry.counter("flotilla.client.attempts", "call", kind.call()),
        registry.counter("flotilla.client.retries", "call", kind.call()),
        registry.counter("flotilla.client.redirects", "call", kind.call()),
        registry.counter("flotilla.client.reruns", "call", kind.call()));
  }
}
