package io.flotilla.raft.fitness;

import com.google.errorprone.annotations.Immutable;

/**
 * How a node itself shows a {@link Condition}. An empty text means that it does not.
 *
 * @param kind the name of its events' kind
 * @param began the event when it begins
 * @param ended the event when it ends
 * @param logsEachCause whether it begins anew when its details change
 * @param gauge is 1 while it lasts
 * @param label the value of the gauge's label
 */
@Immutable
public record Signals(
    String kind, String began, String ended, boolean logsEachCause, String gauge, String label) {
  static final Signals NONE = events("", "", "");

  static Signals events(String kind, String began, String ended) {
    return new Signals(kind, began, ended, false, "", "");
  }

  Signals forEachCause() {
    return new Signals(kind, began, ended, true, gauge, label);
  }

  Signals withGauge(String name) {
    return withGauge(name, "");
  }

  Signals withGauge(String name, String labelValue) {
    return new Signals(kind, began, ended, logsEachCause, name, labelValue);
  }
}
