package io.flotilla.bench.page;

import com.google.common.collect.ImmutableMap;
import java.time.Instant;
import java.util.Map;

/**
 * Where a report comes from.
 *
 * @param date when it ran
 * @param release that of the command
 * @param cluster its id, size and releases
 * @param command repeats the run in a shell
 */
public record Origin(Instant date, String release, String cluster, String command) {
  /** The same by the names that JSON and XML use. */
  public Map<String, String> fields() {
    return ImmutableMap.of(
        "date", date.toString(), "release", release, "cluster", cluster, "command", command);
  }

  /** One line without the command. */
  public String line() {
    return date + "; flotilla " + release + "; cluster " + cluster;
  }
}
