package io.flotilla.telemetry;

import io.flotilla.client.CallListener;
import io.flotilla.client.CallReport;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes each call a span below the caller's current one, and sends its trace id to the servers'
 * slow logs. A span holds neither keys nor values.
 */
public final class OpenTelemetryListener implements CallListener {
  /** The brackets of an IPv6 address are no part of {@code server.address}. */
  private static final Pattern ADDRESS = Pattern.compile("\\[?(.+?)]?:(\\d{1,5})");

  private final Tracer tracer;
  private final Span span;

  /** A listener that uses a tracer of {@code telemetry}. */
  public OpenTelemetryListener(OpenTelemetry telemetry) {
    this(telemetry.getTracer("io.flotilla.client"), Span.getInvalid());
  }

  private OpenTelemetryListener(Tracer tracer, Span span) {
    this.tracer = tracer;
    this.span = span;
  }

  @Override
  public CallListener started(String call) {
    return new OpenTelemetryListener(
        tracer,
        tracer
            .spanBuilder(call)
            .setSpanKind(SpanKind.CLIENT)
            .setAttribute("db.system.name", "flotilla")
            .setAttribute("db.operation.name", call)
            .startSpan());
  }

  @Override
  public String traceId() {
    return span.getSpanContext().isValid() ? span.getSpanContext().getTraceId() : "";
  }

  @Override
  public void ended(CallReport report) {
    Matcher server = ADDRESS.matcher(report.node());
    if (server.matches()) {
      span.setAttribute("server.address", server.group(1));
      span.setAttribute("server.port", Long.parseLong(server.group(2)));
    }
    span.setAttribute("flotilla.node", report.node());
    span.setAttribute("flotilla.attempts", report.attempts());
    span.setAttribute("flotilla.retries", report.retries());
    span.setAttribute("flotilla.redirects", report.redirects());
    if (report.runs() > 0) {
      span.setAttribute("flotilla.runs", report.runs());
    }
    if (!report.result().equals(CallReport.OK)) {
      span.setAttribute("db.response.status_code", report.result());
      span.setAttribute("error.type", report.result());
      span.setStatus(StatusCode.ERROR);
    }
    span.end();
  }
}
