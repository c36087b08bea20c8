package io.flotilla.bench.drill.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/**
 * How much of one resource each node has used, round by round, and whether that keeps growing.
 * Pure.
 *
 * <p>Healthy use is a sawtooth, so only the lowest value of each quarter of the rounds counts. The
 * first quarter is left to caches that fill. A leak raises that floor from the second quarter to
 * the third, and again to the fourth, which a single jump does not.
 *
 * @param noise a rise of the floor up to this is no growth
 */
public record Trend(
    String name, String unit, double noise, SortedMap<Integer, List<Double>> nodes) {
  /** With fewer than three values, a quarter has no floor to speak of. */
  public static final int ROUNDS_MIN = 12;

  /** Whether every node has enough values for a verdict. */
  public boolean canBeJudged() {
    return !nodes.isEmpty()
        && nodes.values().stream().allMatch(values -> values.size() >= ROUNDS_MIN);
  }

  /** A sentence for each node whose use keeps growing. */
  public List<String> leaks() {
    if (!canBeJudged()) {
      return List.of();
    }
    List<String> leaks = new ArrayList<>();
    nodes.forEach((node, values) -> {
      double second = floor(values, 2);
      double third = floor(values, 3);
      double fourth = floor(values, 4);
      if (third - second > noise && fourth - third > noise) {
        leaks.add(
            String.format(
                Locale.ROOT,
                "node %d uses more and more %s: at least %.0f, %.0f and %.0f %s in the last three quarters of the run",
                node,
                name.toLowerCase(Locale.ROOT),
                second,
                third,
                fourth,
                unit));
      }
    });
    return leaks;
  }

  private static double floor(List<Double> values, int quarter) {
    return Collections.min(
        values.subList(values.size() * (quarter - 1) / 4, values.size() * quarter / 4));
  }
}
