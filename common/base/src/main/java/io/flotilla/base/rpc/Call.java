package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;

/**
 * A request as the server sees it.
 *
 * @param method full method name, {@code package.Service/Method}
 * @param request serialised request
 * @param remainingNanos time until the caller's deadline, counted from arrival
 * @param caller the caller's address if known, for logs and limits only
 * @param access the caller's name and rights
 */
public record Call(
    String method, ByteString request, long remainingNanos, String caller, Access access) {
  /** A call with full access. */
  public Call(String method, ByteString request, long remainingNanos, String caller) {
    this(method, request, remainingNanos, caller, Access.FULL);
  }
}
