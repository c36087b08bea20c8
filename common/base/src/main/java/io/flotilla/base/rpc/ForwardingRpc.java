package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;

/** An {@link Rpc} that changes only how streams are opened. Unary calls go to {@link #inner}. */
public interface ForwardingRpc extends Rpc {
  Rpc inner();

  @Override
  default boolean isCarrying(String address) {
    return inner().isCarrying(address);
  }

  @Override
  default void ask(
      String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
    inner().ask(address, method, request, timeoutNanos, reply);
  }

  @Override
  default void askWhenConnected(
      String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
    inner().askWhenConnected(address, method, request, timeoutNanos, reply);
  }
}
