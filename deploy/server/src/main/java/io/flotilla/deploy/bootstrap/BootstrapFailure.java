package io.flotilla.deploy.bootstrap;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/**
 * Why a step of a cluster's bootstrap has not ended. The message names the cause, and no remedy.
 */
public final class BootstrapFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Kind kind;

  /** How far the step has come. */
  public enum Kind {
    /** The plan does not fit the nodes, and nothing was changed. */
    REFUSED,
    /** A node does not respond, and nothing was changed. */
    SILENT,
    /** A node has refused to be initialized. Others may have been. */
    REJECTED,
    /** A node may not have been initialized. */
    UNCONFIRMED,
    /** The cluster exists, but its shards have no groups yet. */
    NOT_SERVING,
    /** The thread was interrupted, and what has begun continues. */
    INTERRUPTED
  }

  @FormatMethod
  BootstrapFailure(Kind kind, String format, Object... arguments) {
    super(String.format(Locale.ROOT, format, arguments));
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
