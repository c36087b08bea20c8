package io.flotilla.copies.mirror;

import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Purpose;
import java.util.Optional;

/**
 * Whose writes a cluster takes.
 *
 * <pre>
 * PRIMARY ── demotion ──▶ DEMOTED ── way back ──▶ STANDBY ── promotion ──▶ PROMOTING ──▶ PRIMARY
 *    ▲                       │                       ▲
 *    └── the demotion is undone                      └── a mirror takes an empty cluster
 * </pre>
 */
enum ClusterRole {
  PRIMARY("a primary"),
  DEMOTED("demoted"),
  STANDBY("a standby"),

  /** Its promotion is recorded, and some shards are still reserved. */
  PROMOTING("being promoted"),
  RESTORING("being restored");

  final String words;

  ClusterRole(String words) {
    this.words = words;
  }

  /** A change of role is first recorded in the memo, and then carried out in the shards. Pure. */
  static ClusterRole of(ReservationSnapshot seen) {
    Optional<Boolean> isPromoted =
        StandbyWriter.stateOf(seen.memo())
            .map(state -> state.getPhase() == StandbyState.Phase.PROMOTED);
    return switch (seen.purpose().orElse(Purpose.PURPOSE_UNSPECIFIED)) {
      case RESTORE -> RESTORING;
      case STANDBY -> isPromoted.orElse(false) ? PROMOTING : STANDBY;
      case DEMOTED -> isPromoted.orElse(true) ? DEMOTED : STANDBY;
      default -> PRIMARY;
    };
  }
}
