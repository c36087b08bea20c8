package io.flotilla.deploy.command;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.reserve.ClusterRole;

/** The exit codes of every command, and nothing else is ever returned. */
public final class Exit {
  /** Done. */
  public static final int DONE = 0;

  /** The answer is no: key absent, cas refused, a check failed. */
  public static final int NO = 1;

  /** Usage, bad input, or missing credentials or rights; nothing happened. */
  public static final int USAGE = 2;

  /** Not reachable, busy, out of space or deadline passed; it never took effect. */
  public static final int UNAVAILABLE = 3;

  /** It may or may not have taken effect. */
  public static final int UNKNOWN = 4;

  /** A checker ran out of budget. */
  public static final int UNDECIDED = 5;

  private Exit() {}

  /** The exit code for a call on keys. During a restore, NO would read as "the key is absent". */
  public static int of(FlotillaException failure) {
    boolean isRestoring =
        failure.code() == FlotillaException.Code.RESERVED
            && String.valueOf(failure.getMessage()).contains(ClusterRole.RESTORING.words());
    return isRestoring ? UNAVAILABLE : of(failure.code());
  }

  /** The exit code for a failed client call. */
  public static int of(FlotillaException.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT, UNAUTHENTICATED, PERMISSION_DENIED, FUTURE_VERSION -> USAGE;
      case TOO_OLD -> NO;

      case UNAVAILABLE, BUSY, NO_SPACE, SESSION_EXPIRED, UNSUPPORTED -> UNAVAILABLE;
      case LEASE_EXPIRED, RESERVED, OUT_OF_BOUNDS, DUPLICATE, NO_INDEX -> NO;
      case UNKNOWN_OUTCOME -> UNKNOWN;
      case INTERRUPTED -> UNAVAILABLE;
      case UNREADABLE -> USAGE;
    };
  }

  /** The code of a failure after which a part of the command has taken effect. */
  public static int afterAnEffect(int exit) {
    return exit == UNAVAILABLE ? UNKNOWN : exit;
  }
}
