package io.flotilla.base.rpc;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a request failed.
 *
 * @param code what the caller may conclude
 * @param message one human-readable line
 */
public record RpcFailure(Code code, String message) {
  /** What a failure proves about the request. */
  public enum Code {
    /** It never left this process, so it cannot have had an effect. */
    UNSENT,
    /** It may have been received and executed; nothing is known. */
    NO_ANSWER,
    /** The receiver refused the bytes or the arguments; no effect. */
    INVALID_ARGUMENT,
    /** The receiver does not know the method; no effect. */
    UNIMPLEMENTED,
    /** The receiver is not able to serve now and did nothing. */
    UNAVAILABLE,
    /** The receiver is over a bound and did nothing. */
    BUSY,
    /** The session has expired; no effect. */
    SESSION_EXPIRED,
    /** The receiver may have executed it but cannot say. */
    UNKNOWN_OUTCOME,
    /** The lease is gone; no effect. */
    LEASE_EXPIRED,
    /** The credentials are missing, wrong or no longer valid; no effect. */
    UNAUTHENTICATED,
    /** The user lacks a role; no effect. */
    PERMISSION_DENIED,
    /** A watch needs changes that are no longer kept, or a view has ended. */
    TOO_OLD,
    /** A watch was to start at a version that does not exist yet. */
    FUTURE_VERSION,
    /** The write adds data, and a disk or the user is above its quota; no effect. */
    NO_SPACE,
    /** The cluster is a standby or is being restored; no effect. */
    RESERVED;

    /** The code that a peer has sent as {@code name}; empty if it is not one that peers send. */
    public static Optional<Code> received(String name) {
      return Stream.of(values())
          .filter(code -> code != UNSENT && code.name().equals(name))
          .findFirst();
    }
  }

  /** Messages are truncated so that they fit the receiver's header limit. */
  private static final int SENT_CHARS_MAX = 512;

  /** The form for a peer. A request that the server could not forward is UNAVAILABLE to it. */
  public RpcFailure asSent() {
    return new RpcFailure(
        code == Code.UNSENT ? Code.UNAVAILABLE : code,
        message.substring(0, Math.min(message.length(), SENT_CHARS_MAX)));
  }

  /** Whether the caller's credentials or rights were refused, so that a retry does not help. */
  public boolean isDenial() {
    return code == Code.UNAUTHENTICATED || code == Code.PERMISSION_DENIED;
  }

  /** Whether the receiver has refused the request. */
  public boolean isRefusal() {
    return isDefinite() && code != Code.UNSENT;
  }

  /** Whether this failure proves that the request had, and will have, no effect. */
  public boolean isDefinite() {
    return code != Code.NO_ANSWER && code != Code.UNKNOWN_OUTCOME;
  }

  /** Whether no connection was made because of TLS. Each such reason names TLS or a certificate. */
  public boolean isOfTls() {
    return code == Code.UNSENT && (message.contains("certificate") || message.contains("TLS"));
  }
}
