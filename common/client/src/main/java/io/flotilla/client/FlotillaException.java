package io.flotilla.client;

/** The failure of a call. Immutable and thread-safe. */
public final class FlotillaException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why a call failed, and whether it may have taken effect. */
  public enum Code {
    /** The arguments are outside the limits; nothing happened. */
    INVALID_ARGUMENT,
    /** The call was not served before its deadline. It has not taken effect and never will. */
    UNAVAILABLE,
    /** The call was sent but not answered before its deadline. It may or may not take effect. */
    UNKNOWN_OUTCOME,
    /** The client's session has expired. The call did not take effect. */
    SESSION_EXPIRED,
    /** A limit of the cluster or of this client was reached. The call did not take effect. */
    BUSY,
    /**
     * The cluster is not yet fully upgraded to a release with this call. It did not take effect.
     */
    UNSUPPORTED
  }

  private final Code code;

  /** Public for other client implementations and for test fakes. */
  public FlotillaException(Code code, String message) {
    super(message);
    this.code = code;
  }

  /** Why the call failed, and whether it may have taken effect. */
  public Code code() {
    return code;
  }
}
