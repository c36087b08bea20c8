package io.flotilla.shardkv.rules.state;

/**
 * The phase of a shard in a group. The codes are part of the checkpoint format and never change.
 */
public enum Phase {
  /** Not here. */
  ABSENT(0),
  /** Owned and served. */
  SERVING(1),
  /** Owned and served while a move of it is under way. */
  EXPORTING(2),
  /** Owned, but no longer changing; calls are parked. */
  FROZEN(3),
  /** Its rows are being imported. */
  STAGING(4),
  /** Its rows are all here; calls are parked until the controller has decided. */
  READY(5);

  private final int code;

  Phase(int code) {
    this.code = code;
  }

  /** Whether operations of clients take effect here. */
  public boolean serves() {
    return this == SERVING || this == EXPORTING;
  }

  /** Whether calls wait here for the move to be decided. */
  public boolean parks() {
    return this == FROZEN || this == READY;
  }

  /** Whether this group is the source of a move. */
  public boolean leaves() {
    return this == EXPORTING || this == FROZEN;
  }

  /** Whether this group is the destination of a move and does not serve the shard yet. */
  public boolean arrives() {
    return this == STAGING || this == READY;
  }

  public int code() {
    return code;
  }

  public static Phase ofCode(int code) {
    for (Phase phase : values()) {
      if (phase.code == code) {
        return phase;
      }
    }
    throw new AssertionError("no phase has code " + code);
  }
}
