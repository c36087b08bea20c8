package io.flotilla.client.reserve;

import com.google.protobuf.ByteString;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservationResponse;
import java.util.Optional;

/**
 * Whose writes a cluster takes.
 *
 * <pre>
 * PRIMARY ── demotion ──▶ DEMOTED ── failback ──▶ STANDBY ── promotion ──▶ PROMOTING ──▶ PRIMARY
 *    ▲                       │                       ▲
 *    └── the demotion is undone                      └── a mirror takes an empty cluster
 * </pre>
 */
public enum ClusterRole {
  PRIMARY("a primary"),
  DEMOTED("demoted"),
  STANDBY("a standby"),

  /** Its promotion is recorded, and some shards are still reserved. */
  PROMOTING("being promoted"),
  RESTORING("being restored"),
  /** A newer release has reserved it. */
  UNKNOWN("reserved");

  /** Begins the memo of a standby, and tells it from that of a restore. */
  public static final ByteString STANDBY_MARK = ByteString.copyFromUtf8("standby:");

  private final String words;

  ClusterRole(String words) {
    this.words = words;
  }

  /** The role that a shard with this reservation enforces. */
  public static ClusterRole of(Purpose purpose) {
    return switch (purpose) {
      case PURPOSE_UNSPECIFIED -> PRIMARY;
      case DEMOTED -> DEMOTED;
      case STANDBY -> STANDBY;
      case RESTORE -> RESTORING;
      case UNRECOGNIZED -> UNKNOWN;
    };
  }

  public static ClusterRole of(ReservationResponse shard) {
    return of(shard.getPurpose());
  }

  /** Whether it is a standby that serves reads, which may be old. One with a successor refuses. */
  public static boolean isCopy(ReservationResponse role) {
    return of(role) == STANDBY && role.getLineage().getSuccessor().isEmpty();
  }

  /**
   * The role with any change that is under way. A change is first recorded in the memo, which only
   * admins can read, and then carried out in the shards.
   */
  public ClusterRole with(Optional<StandbyState> memo) {
    if (memo.isEmpty() || !isSecondary()) {
      return this;
    }
    if (memo.get().getPhase() != StandbyState.Phase.PROMOTED) {
      return STANDBY;
    }
    return this == STANDBY ? PROMOTING : DEMOTED;
  }

  /** Whether the writes belong to another cluster. */
  public boolean isSecondary() {
    return this == STANDBY || this == DEMOTED;
  }

  /** Ends the sentence "the cluster is". */
  public String words() {
    return words;
  }
}
