package io.flotilla.shardkv.redis.resp;

import java.util.Optional;

/**
 * Why the port has refused something that Redis would have done. No program is written to expect
 * such an error, so it ends the whole EXEC or script without effect. The names go to other nodes,
 * and are labels of a metric.
 */
public enum Refusal {
  /** Too many keys for one commit. */
  KEYS,
  /** A value, command or reply that is too large. */
  BYTES,
  /** Too many elements, or too many steps of a script. */
  WORK,
  /** A flush of the whole store. */
  FLUSH,
  /** A collection whose rows do not fit together. */
  DAMAGE,
  /** A command or subcommand that the port lacks. */
  MISSING,
  /** Any other difference from Redis, such as an empty key. */
  OTHER;

  /** Whether the same command would run on less data. */
  public boolean isOfSize() {
    return this == KEYS || this == BYTES || this == WORK;
  }

  /**
   * The error. After the code {@code ERR}, phpredis returns false instead of throwing, which
   * programs take for a miss or ignore. Only a missing command keeps that code, because libraries
   * probe for it.
   */
  public Reply.Failure error(String message) {
    String code =
        switch (this) {
          case KEYS, BYTES, WORK, FLUSH, OTHER -> "LIMIT";
          case DAMAGE -> "DAMAGED";
          case MISSING -> "ERR";
        };
    return new Reply.Failure(code + " " + message, Optional.of(this));
  }
}
