package io.flotilla.base.grpc;

import com.google.common.base.Throwables;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.SocketException;
import java.util.Locale;
import java.util.Optional;

/**
 * Converts failures to gRPC statuses and back.
 *
 * <p>A status code may come from the server or from the library on either side, with opposite
 * meanings: {@code UNAVAILABLE} is both "nothing was done" and "the connection broke". So the
 * server marks its own failures with the trailer {@code flotilla-code}. An unmarked failure proves
 * nothing, unless the request never reached a connection. Stateless, any thread.
 */
final class FailureStatus {
  static final String STILL_CONNECTING = "still connecting";

  private static final Metadata.Key<String> CODE =
      Metadata.Key.of("flotilla-code", Metadata.ASCII_STRING_MARSHALLER);

  private FailureStatus() {}

  static Status status(RpcFailure failure) {
    return base(failure.code()).withDescription(failure.asSent().message());
  }

  static Metadata trailers(RpcFailure failure) {
    Metadata trailers = new Metadata();
    trailers.put(CODE, failure.asSent().code().name());
    return trailers;
  }

  /** Why a connection could not be made, in the operating system's words if there are any. */
  static String connectFailure(Status status) {
    Throwable cause = status.getCause();
    if (cause == null || !(Throwables.getRootCause(cause) instanceof SocketException refused)) {
      return "the other side closed the connection or does not speak plaintext gRPC; it may require TLS";
    }
    // Netty puts the system call before the reason, and the address after it.
    return String.valueOf(refused.getMessage())
        .replaceFirst("^.*failed[^:]*: ", "")
        .replaceFirst(": .*", "")
        .toLowerCase(Locale.ROOT);
  }

  /** Classifies the failure of a call that reached a connection. */
  static RpcFailure failure(Status status, Metadata trailers) {
    return Optional.ofNullable(trailers.get(CODE))
        .flatMap(Code::received)
        .map(code -> new RpcFailure(code, message(status)))
        .orElseGet(() -> unsigned(status.getCode()));
  }

  /** Users read these messages, so they replace gRPC's internal descriptions. */
  private static RpcFailure unsigned(Status.Code code) {
    return switch (code) {
      // Without the trailer, this comes only from a gRPC server that lacks the method.
      case UNIMPLEMENTED ->
          new RpcFailure(Code.UNIMPLEMENTED, "the node does not know this kind of call");
      case DEADLINE_EXCEEDED ->
          new RpcFailure(Code.NO_ANSWER, "deadline exceeded before the node responded");
      default -> new RpcFailure(Code.NO_ANSWER, "the connection broke before a response arrived");
    };
  }

  private static Status base(Code code) {
    return switch (code) {
      case INVALID_ARGUMENT -> Status.INVALID_ARGUMENT;
      case UNIMPLEMENTED -> Status.UNIMPLEMENTED;
      case UNSENT, UNAVAILABLE -> Status.UNAVAILABLE;
      case TOO_OLD, FUTURE_VERSION -> Status.OUT_OF_RANGE;
      case BUSY, NO_SPACE -> Status.RESOURCE_EXHAUSTED;
      case LEASE_EXPIRED -> Status.NOT_FOUND;
      case SESSION_EXPIRED, RESERVED -> Status.FAILED_PRECONDITION;
      case UNAUTHENTICATED -> Status.UNAUTHENTICATED;
      case PERMISSION_DENIED -> Status.PERMISSION_DENIED;
      case UNKNOWN_OUTCOME -> Status.UNKNOWN;
      case NO_ANSWER -> Status.DEADLINE_EXCEEDED;
    };
  }

  private static String message(Status status) {
    String description = status.getDescription();
    return description == null ? status.getCode().toString() : description;
  }
}
