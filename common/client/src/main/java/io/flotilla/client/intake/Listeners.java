package io.flotilla.client.intake;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.CallListener;
import io.flotilla.client.CallReport;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.handoff.CallTrace;
import io.flotilla.client.handoff.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The listeners of a client, which tell them of its calls and keep their exceptions from the calls.
 *
 * @param hasWarned whether one of them has thrown
 */
public record Listeners(List<CallListener> all, AtomicBoolean hasWarned) {
  static final Listeners NONE = new Listeners(List.of(), new AtomicBoolean());

  private static final int TRACE_ID_CHARS_MAX = 64;

  Listeners with(CallListener added) {
    return new Listeners(
        Stream.concat(all.stream(), Stream.of(Objects.requireNonNull(added))).toList(),
        new AtomicBoolean());
  }

  public <T> CompletableFuture<T> observe(
      String name, EventLoop loop, Function<CallTrace, CompletableFuture<T>> call) {
    List<CallListener> started = new ArrayList<>(all.size());
    each(all, listener -> started.add(Objects.requireNonNull(listener.started(name))));
    StringBuilder id = new StringBuilder();
    each(started, listener -> id.append(id.isEmpty() ? listener.traceId().strip() : ""));
    CallTrace trace =
        new CallTrace(id.substring(0, Math.min(id.length(), TRACE_ID_CHARS_MAX)), "", false);
    long startNanos = loop.nanoTime();
    CompletableFuture<T> result = call.apply(trace);
    return Futures.map(
        result,
        value -> value,
        complete -> {
          CallReport report =
              new CallReport(
                  name,
                  resultOf(result),
                  Duration.ofNanos(loop.nanoTime() - startNanos),
                  trace.attempts.get(),
                  trace.retries.get(),
                  trace.redirects.get(),
                  trace.node(),
                  trace.runs.get(),
                  trace.contended);
          each(started, listener -> listener.ended(report));
          complete.run();
        });
  }

  private static String resultOf(CompletableFuture<?> done) {
    try {
      done.join();
      return CallReport.OK;
    } catch (CancellationException cancelled) {
      return "CANCELLED";
    } catch (CompletionException failed) {
      return failed.getCause() instanceof FlotillaException own ? own.code().name() : "THROWN";
    }
  }

  private void each(List<CallListener> listeners, Consumer<CallListener> action) {
    for (CallListener listener : listeners) {
      try {
        action.accept(listener);
      } catch (Throwable thrown) {
        if (!hasWarned.getAndSet(true)) {
          System.getLogger(CallListener.class.getName())
              .log(System.Logger.Level.WARNING, "a listener threw; this is logged once", thrown);
        }
      }
    }
  }
}
