package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.text.Reasons;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** The failure of a call. Immutable and thread-safe. */
public final class FlotillaException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why a call failed, and whether it may have taken effect. */
  public enum Code {
    /** The arguments are outside the limits; nothing happened. */
    INVALID_ARGUMENT,
    /**
     * The call was not served before its deadline, or its client is closed. It has not taken effect
     * and never will.
     */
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
    UNSUPPORTED,
    /** The lease has expired or was revoked. The key was not written. */
    LEASE_EXPIRED,
    /** The credentials are missing, wrong or no longer valid. The call did not take effect. */
    UNAUTHENTICATED,
    /** The user lacks the role for this call. The call did not take effect. */
    PERMISSION_DENIED,
    /**
     * A watch needs changes that are no longer kept. Scan again, and watch from the scan's token.
     * Or a view has ended: open another, and read again.
     */
    TOO_OLD,
    /** A watch was to start at a version or token that the cluster has not reached. */
    FUTURE_VERSION,
    /**
     * The write adds data, and a disk is low on space or the user is above its quota. It did not
     * take effect. Reads and deletes are still served.
     */
    NO_SPACE,
    /**
     * The cluster is a standby or is being restored, and takes no other writes. The write did not
     * take effect. A restore of a whole cluster refuses reads too.
     */
    RESERVED,
    /** The thread was interrupted in a blocking call, which did not take effect. */
    INTERRUPTED,
    /** A codec cannot read a stored key or value. Nothing was changed. */
    UNREADABLE,
    /** The sum of an increment in a transaction is outside its bounds. Nothing was changed. */
    OUT_OF_BOUNDS,
    /** Another row of a table has the same tuple in a unique index. The row was not written. */
    DUPLICATE,
    /**
     * A query needs an index that is not built, or a writer lacks an index that its table has. No
     * row was changed.
     */
    NO_INDEX
  }

  private final Code code;
  private boolean isOfClosed;
  private boolean isOfOtherHistory;
  private boolean isOfRestore;
  private boolean isOfFlush;
  private ByteString key = ByteString.EMPTY;
  private String index = "";

  /** The message without its words about the effect; empty if it has none. */
  private String reason = "";

  /** Public for other client implementations and for test fakes. */
  public FlotillaException(Code code, String message) {
    super(message);
    this.code = code;
  }

  /** A failure that another exception has caused. */
  public FlotillaException(Code code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
    if (cause instanceof FlotillaException same && Objects.equals(same.getMessage(), message)) {
      this.reason = same.reason;
    }
  }

  /** A failure whose message says whether the call may have taken effect, before any detail. */
  @Internal
  public static FlotillaException withEffect(Code code, String what, String detail) {
    FlotillaException failure = new FlotillaException(code, what + "; " + effectOf(code) + detail);
    failure.reason = what + detail;
    return failure;
  }

  /** The effect of a call that has failed with this code, in the words of all messages. */
  @Internal
  public static String effectOf(Code code) {
    return code == Code.UNKNOWN_OUTCOME ? "it may have taken effect" : "nothing was changed";
  }

  /**
   * Why one call of a larger work has failed. The words about its effect are left out, because they
   * would be read as being about the whole work.
   */
  @Internal
  public static String reasonOf(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof FlotillaException known && known.statesEffect()
        ? known.reason
        : Reasons.of(failure);
  }

  /** Whether the message says that nothing was changed, or that the call may have taken effect. */
  @Internal
  public boolean statesEffect() {
    return !reason.isEmpty();
  }

  /** Marks this failure as final, because the client is closed. */
  @Internal
  public FlotillaException ofClosed() {
    isOfClosed = true;
    return this;
  }

  /** UNAVAILABLE for good, because the client, or the watch, feed or cache, is closed. */
  @Internal
  public static FlotillaException closed(String message) {
    return closed(Code.UNAVAILABLE, message);
  }

  /** The same with another code, for a call that was under way. */
  @Internal
  public static FlotillaException closed(Code code, String message) {
    return new FlotillaException(code, message).ofClosed();
  }

  /** TOO_OLD at a position that the cluster has lost, because all its disks went back. */
  @Internal
  public static FlotillaException otherHistory(String message) {
    FlotillaException gap = new FlotillaException(Code.TOO_OLD, message);
    gap.isOfOtherHistory = true;
    return gap;
  }

  /** RESERVED until a restore has ended. */
  @Internal
  public static FlotillaException restoring(String message) {
    FlotillaException refusal = new FlotillaException(Code.RESERVED, message);
    refusal.isOfRestore = true;
    return refusal;
  }

  /** The failure of a flush. It has the code of this write, but other writes may have succeeded. */
  @Internal
  public FlotillaException ofFlush() {
    FlotillaException failure =
        new FlotillaException(
            code, "a write has failed, and others may have taken effect: " + reasonOf(this), this);
    failure.isOfFlush = true;
    return failure;
  }

  /** This failure of a step, as that of a call which cannot have written. */
  @Internal
  public FlotillaException ofRead() {
    if (code != Code.UNKNOWN_OUTCOME) {
      return this;
    }
    FlotillaException failure = withEffect(Code.UNAVAILABLE, reasonOf(this), "");
    return isOfClosed() ? failure.ofClosed() : failure;
  }

  /** A failure that one key has caused, if that is known. */
  @Internal
  public static FlotillaException atKey(Code code, String message, Optional<ByteString> key) {
    FlotillaException failure = new FlotillaException(code, message);
    failure.key = key.orElse(ByteString.EMPTY);
    return failure;
  }

  /**
   * The whole key whose bounds or conflicts have ended a call of {@code atomically}, or the prefix
   * of such a range. After DUPLICATE, it is that of the other row. It is empty for other failures.
   */
  public Optional<ByteString> key() {
    return getCause() instanceof FlotillaException cause
        ? cause.key()
        : Optional.of(key).filter(bytes -> !bytes.isEmpty());
  }

  /** DUPLICATE, because {@code row} has the tuple in {@code index}. */
  @Internal
  public static FlotillaException duplicate(String message, String index, ByteString row) {
    FlotillaException failure = atKey(Code.DUPLICATE, message, Optional.of(row));
    failure.index = index;
    return failure;
  }

  /** After DUPLICATE, the name of the unique index. It is empty for other failures. */
  public Optional<String> index() {
    if (getCause() instanceof FlotillaException cause) {
      return cause.index();
    }
    return index.isEmpty() ? Optional.empty() : Optional.of(index);
  }

  /** Whether a watch or feed has ended with that gap, and not just because changes are gone. */
  @Internal
  public boolean isOfOtherHistory() {
    return isOfOtherHistory;
  }

  /** Whether a restore has refused the call, and not a standby or a demoted cluster. */
  @Internal
  public boolean isOfRestore() {
    return isOfRestore;
  }

  /** The failure for a {@link RpcFailure#isDenial denial} by a node. */
  public static FlotillaException denied(RpcFailure denial) {
    return new FlotillaException(
        denial.code() == RpcFailure.Code.UNAUTHENTICATED
            ? Code.UNAUTHENTICATED
            : Code.PERMISSION_DENIED,
        denial.message());
  }

  /** Why the call failed, and whether it may have taken effect. */
  public Code code() {
    return code;
  }

  /**
   * Whether the call did not take effect and never will, so that a retry cannot repeat it. It is
   * false for a failed {@link FlotillaClient#flush}, whose code describes only one of its writes.
   */
  public boolean isRetrySafe() {
    return code != Code.UNKNOWN_OUTCOME && !isOfFlush;
  }

  /**
   * Whether the cause may pass by itself, so that the same call can succeed later. It is false if
   * the client, or the watch, feed or cache, is closed. A call with many keys that has stopped
   * halfway is as transient as the failure that stopped it.
   */
  public boolean isTransient() {
    if (code == Code.UNKNOWN_OUTCOME
        && getCause() instanceof FlotillaException cause
        && !cause.isTransient()) {
      return false;
    }
    return !isOfClosed()
        && (code == Code.UNAVAILABLE
            || code == Code.UNKNOWN_OUTCOME
            || code == Code.SESSION_EXPIRED
            || code == Code.BUSY);
  }

  private boolean isOfClosed() {
    return isOfClosed || (getCause() instanceof FlotillaException cause && cause.isOfClosed());
  }

  /** Shows the code before the message, as stack traces and logs then do. */
  @Override
  public String getLocalizedMessage() {
    return code + ": " + getMessage();
  }

  /** Whether the credentials or rights were refused, so that a retry does not help. */
  public boolean isDenial() {
    return code == Code.UNAUTHENTICATED || code == Code.PERMISSION_DENIED;
  }
}
