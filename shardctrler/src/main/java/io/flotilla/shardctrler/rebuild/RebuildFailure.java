package io.flotilla.shardctrler.rebuild;

/** Ends a rebuild with one line for the operator. */
public final class RebuildFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** What the operator may conclude. */
  public enum Kind {
    /** The cluster's state forbids the rebuild. Nothing was changed. */
    REFUSED,
    /** A node or group did not answer. Nothing was changed. */
    UNAVAILABLE,
    /** The rebuild has begun and must be run again. */
    UNFINISHED
  }

  private final Kind kind;

  RebuildFailure(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  static RebuildFailure refused(String message) {
    return new RebuildFailure(Kind.REFUSED, message);
  }

  static RebuildFailure unavailable(String message) {
    return new RebuildFailure(Kind.UNAVAILABLE, message);
  }

  public Kind kind() {
    return kind;
  }
}
