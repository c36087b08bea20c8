package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells whether a saved result did other work under the same options. Releases before 0.9 read only
 * one page for a scan, and began their inserts at the same key in every measurement. Most of their
 * results are not affected, and remain baselines.
 */
final class EarlierWork {
  /** The field that results of those releases lack. It counts changes in what operations do. */
  static final String FIELD = "work_version";

  static final int VERSION = 2;

  private static final int PAGE_BYTES = 1 << 20;
  private static final Pattern GROUPS = Pattern.compile(", ([1-9][0-9]{0,8}) groups, ");

  private EarlierWork() {}

  /** How {@code run}, one of the results in {@code file}, differs from {@code load} today. */
  static Optional<String> difference(JsonNode run, List<JsonNode> file, LoadConfig load) {
    if (run.has(FIELD)) {
      return run.path(FIELD).asInt() == VERSION
          ? Optional.empty()
          : Optional.of("counted other work as an operation");
    }
    Workload workload = load.workload();
    if (workload.has(Step.SCAN) && exceedsPage(run, load)) {
      return Optional.of("cut scans of such large rows short");
    }
    if (workload.has(Step.INSERT) && !isFirstMeasurement(run, file)) {
      return Optional.of("overwrote keys instead of inserting them, after its first measurement");
    }
    if (workload.has(Step.INSERT)
        && StoredValues.hasShortScans(load)
        && workload.distribution() != Distribution.LATEST) {
      return Optional.of(
          "filled the last hundred of keys by its inserts, and so scanned more rows");
    }
    return Optional.empty();
  }

  /** What the saved result does not show. {@code result} is today's for the same load. */
  static Optional<String> doubt(JsonNode run, JsonNode result) {
    return !run.has(FIELD) && result.path("mix").asText().contains(Step.INSERT.word())
        ? Optional.of("the baseline's inserts were overwrites if an earlier run had left its keys")
        : Optional.empty();
  }

  /** The groups share a page equally, and it ends when one of them has used up its share. */
  private static boolean exceedsPage(JsonNode run, LoadConfig load) {
    Matcher described = GROUPS.matcher(run.path("cluster").asText());
    double share = described.find() ? 1.0 / Integer.parseInt(described.group(1)) : 1;
    double mean = KeyNames.NEIGHBOURS * share;
    double rowsOfFullestGroup = mean + 2 * Math.sqrt(mean * (1 - share));
    double rowBytes = load.keyBytes() + (load.valueSizes().min() + load.valueSizes().max()) / 2.0;
    return !run.path("protocol").asText().equals(Protocol.ETCD.word())
        && rowsOfFullestGroup * rowBytes > PAGE_BYTES * share;
  }

  /** The results of one command share their date, and each step of a warm-up is a measurement. */
  private static boolean isFirstMeasurement(JsonNode run, List<JsonNode> file) {
    return run.path("warmup").asText().equals("fixed")
        && file.subList(0, file.indexOf(run)).stream()
            .noneMatch(earlier -> earlier.path("date").equals(run.path("date")));
  }
}
