package io.flotilla.bench.drill.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keys for appends. A full key is replaced by a new one. A read records the whole value, so without
 * this limit a history would grow quadratically with its duration. One thread.
 */
final class GrowingKeys {
  private static final int APPENDS_MAX = 256;

  private final Map<String, Integer> appends = new TreeMap<>();

  /** The key that currently replaces {@code first}. */
  String current(String first) {
    return name(first, appends.getOrDefault(first, 0) / APPENDS_MAX);
  }

  /** Like {@link #current}, and counts one append. */
  String grown(String first) {
    return name(first, (appends.merge(first, 1, Integer::sum) - 1) / APPENDS_MAX);
  }

  /** All replacement keys so far. */
  List<String> followers() {
    List<String> followers = new ArrayList<>();
    appends.forEach((first, count) -> {
      for (int place = 1; place <= count / APPENDS_MAX; place++) {
        followers.add(name(first, place));
      }
    });
    return followers;
  }

  private static String name(String first, int place) {
    return place == 0 ? first : first + "+" + place;
  }
}
