package io.flotilla.copies;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/** Ends a backup, an archiver or a restore, with one line for the user. */
public final class CopyFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** What the caller can do about it. */
  public enum Kind {
    /** The request names a wrong place, time or setting. Nothing was changed. */
    BAD_INPUT,
    /** The backup or the cluster is not fit for the request. Nothing was changed. */
    REFUSED,
    /** A later attempt may succeed. */
    UNAVAILABLE,
    /** A restore has begun to write, and must be repeated. The cause says what has stopped it. */
    UNFINISHED
  }

  private final Kind kind;

  @FormatMethod
  private CopyFailure(Kind kind, String format, Object... arguments) {
    super(String.format(Locale.ROOT, format, arguments));
    this.kind = kind;
  }

  /** See {@link Kind#BAD_INPUT}. */
  @FormatMethod
  public static CopyFailure badInput(String format, Object... arguments) {
    return new CopyFailure(Kind.BAD_INPUT, format, arguments);
  }

  /** See {@link Kind#REFUSED}. */
  @FormatMethod
  public static CopyFailure refused(String format, Object... arguments) {
    return new CopyFailure(Kind.REFUSED, format, arguments);
  }

  /** See {@link Kind#UNAVAILABLE}. */
  @FormatMethod
  public static CopyFailure unavailable(String format, Object... arguments) {
    return new CopyFailure(Kind.UNAVAILABLE, format, arguments);
  }

  /** See {@link Kind#UNFINISHED}. */
  @FormatMethod
  public static CopyFailure unfinished(Exception cause, String format, Object... arguments) {
    CopyFailure failure = new CopyFailure(Kind.UNFINISHED, format, arguments);
    failure.initCause(cause);
    return failure;
  }

  public Kind kind() {
    return kind;
  }
}
