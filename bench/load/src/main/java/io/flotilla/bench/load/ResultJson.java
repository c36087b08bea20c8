package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.bench.page.Origin;
import java.util.Locale;

/** Turns the trials of clients with these settings into the JSON that a {@link Baseline} reads. */
public record ResultJson(Protocol protocol, int connections) {
  public ObjectNode of(Trial trial, Origin origin) {
    ObjectNode result = trial.report().json();
    result.setAll(load(trial.load()));
    result.put("client_busy_percent", Math.round(100 * trial.client().thread()));
    result.put("missed", trial.report().missed());
    result.put("warmup", trial.warmUp().end().name().toLowerCase(Locale.ROOT));
    result.put("warmup_s", trial.warmUpSeconds());
    trial.sliceRates().stream()
        .map(LoadReport::tenths)
        .forEach(result.putArray("slices_ops_s")::add);
    trial.warnings().forEach(result.putArray("warnings")::add);
    origin.fields().forEach(result::put);
    return result.put("jvm", Host.jvm()).put("machine", Host.machine());
  }

  /** The fields in which two comparable results agree. They have the names of their options. */
  public ObjectNode load(LoadConfig load) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("workload", load.workload().word())
        .put("concurrency", load.concurrency())
        .put("rate", load.rate())
        .put("keys", load.keys())
        .put("key_bytes", load.keyBytes())
        .put("value_bytes", load.valueBytes())
        .put("connections", connections)
        .put("protocol", protocol.word())
        .put("history", load.history().isPresent());
  }
}
