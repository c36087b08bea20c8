package io.flotilla.bench.simulation.plan;

/**
 * The failure that a seed adds to a plan. It comes at the end of its step at the latest.
 *
 * @param turn the index of that step among the played ones
 * @param decisions it first lets the controller decide so often during the step
 * @param delayNanos and then it waits so long
 * @param victim the node; if its process does not run at that moment, the failure waits for it
 * @param nanos how long it lasts
 */
record ExtraFailure(int turn, long decisions, long delayNanos, int victim, Kind kind, long nanos) {
  /** What happens to the node. */
  enum Kind {
    KILL("is killed"),
    POWER_LOSS("loses power"),
    FREEZE("freezes"),
    PARTITION("is cut off from the other nodes");

    final String text;

    Kind(String text) {
      this.text = text;
    }
  }
}
