package io.flotilla.bench.simulation.sites;

import java.util.Locale;

/** What some seed of every build must reach with two sites. */
enum Situation {
  SWITCH_OVER_RESUMED,
  DEMOTION_UNDONE,
  TWO_SWITCH_OVERS_AT_ONCE,
  UNDO_BESIDE_A_SWITCH_OVER,
  OLD_PRIMARY_FENCED_BY_THE_MIRROR,
  LOST_WRITE_FOUND_IN_THE_HISTORY,
  LOST_WRITE_FOUND_BY_COMPARING,
  LOST_DELETE_FOUND_BY_COMPARING,
  LOST_TTL_FOUND_BY_COMPARING,
  CUT_ASKED_OF_A_STANDBY_WITHIN_AN_INTERVAL,
  LOST_SUCCESSOR_OVERRULED;

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
