package io.flotilla.sim.history.serial;

import io.flotilla.base.check.Check;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The order of the writes of one key, as its longest read shows it. */
final class ListOrder {
  private final String key;
  private final Consumer<String> anomalies;
  private final List<String> longest = new ArrayList<>();
  private final Map<String, Integer> positions = new LinkedHashMap<>();
  private final Set<String> appended = new LinkedHashSet<>();
  private final Map<Integer, Committed> writers = new TreeMap<>();

  /** Writers whose element no read shows. They follow every read. */
  private final List<Committed> unseen = new ArrayList<>();

  ListOrder(String key, Consumer<String> anomalies) {
    this.key = key;
    this.anomalies = anomalies;
  }

  /** Takes a read. All reads come before the first {@link #written}. */
  void read(String reader, List<String> elements) {
    for (int at = 0; at < elements.size(); at++) {
      String element = elements.get(at);
      if (at == longest.size()) {
        longest.add(element);
        if (positions.put(element, at) != null) {
          anomalies.accept("duplicate write: " + reader + " read " + element + " twice in " + key);
        }
      } else if (!longest.get(at).equals(element)) {
        anomalies.accept(
            String.format(
                Locale.ROOT,
                "incompatible orders: %s read %s in %s, where another call read %s",
                reader,
                element,
                key,
                longest.get(at)));
        return;
      }
    }
  }

  boolean shows(String element) {
    return positions.containsKey(element);
  }

  void written(Committed writer, String element) {
    // A second writer would replace the first, and hide that one of the writes was lost.
    Check.that(appended.add(element), "two transactions append %s to %s", element, key);
    Integer position = positions.get(element);
    if (position == null) {
      unseen.add(writer);
    } else {
      writers.put(position, writer);
    }
  }

  /** Makes each writer follow the previous one, once all are known. */
  void orderWriters() {
    for (int at = 0; at < longest.size(); at++) {
      List<Committed> writer = writersAt(at);
      if (writer.isEmpty()) {
        anomalies.accept(
            "aborted read: no committed branch appended " + longest.get(at) + " to " + key);
      }
      writersAt(at + 1).forEach(next -> next.follows(writer, "appended to " + key + " after"));
    }
  }

  /** Puts {@code reader} between the last write that it saw and the next. */
  void orderReader(Committed reader, int length) {
    if (length > 0) {
      reader.follows(writersAt(length - 1), "read " + key + " from");
    }
    for (Committed next : writersAt(length)) {
      if (!next.equals(reader)) {
        next.follows(List.of(reader), "changed " + key + " after the read of");
      }
    }
  }

  /** The transactions that may have appended the element at {@code position}. */
  List<Committed> writersAt(int position) {
    return position == longest.size() ? unseen : Stream.ofNullable(writers.get(position)).toList();
  }
}
