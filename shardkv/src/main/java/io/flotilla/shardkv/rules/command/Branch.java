package io.flotilla.shardkv.rules.command;

import java.util.List;
import java.util.Optional;

/** Which writes of a transaction take effect. */
public enum Branch {
  /** None: the transaction is aborted. */
  NONE,
  /** All compares hold. */
  THEN,
  /** A compare does not hold. */
  OTHERWISE;

  /** The positions are stored, so they never change. */
  private static final List<Branch> BY_CODE = List.of(NONE, THEN, OTHERWISE);

  public int code() {
    return BY_CODE.indexOf(this);
  }

  /** The branch with that code; empty if there is none. */
  public static Optional<Branch> ofCode(int code) {
    return code >= 0 && code < BY_CODE.size() ? Optional.of(BY_CODE.get(code)) : Optional.empty();
  }
}
