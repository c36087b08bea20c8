package io.flotilla.shardkv.recovery;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/** Ends a recovery with one line for the operator. */
public final class RecoveryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why it has ended. */
  public enum Kind {
    /** The order names a group or a directory that does not fit. */
    BAD_ORDER,
    /** The state of the cluster or of the directory forbids it. */
    REFUSED,
    /** A node did not answer before this run had changed anything. */
    UNAVAILABLE,
    /** It stopped while shards were moving. */
    UNFINISHED
  }

  private final Kind kind;

  @FormatMethod
  RecoveryException(Kind kind, String format, Object... arguments) {
    super(String.format(Locale.ROOT, format, arguments));
    this.kind = kind;
  }

  /** Why it has ended. */
  public Kind kind() {
    return kind;
  }
}
