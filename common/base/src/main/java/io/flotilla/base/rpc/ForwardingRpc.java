package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Consumer;

/** An {@link Rpc} that changes only how streams are opened. Unary calls go to {@link #inner}. */
public interface ForwardingRpc extends Rpc {
  Rpc inner();

  @Override
  default boolean lookUp(String address, Consumer<List<String>> then) {
    return inner().lookUp(address, then);
  }

  @Override
  default boolean isCarrying(String address) {
    return inner().isCarrying(address);
  }

  @Override
  default void suspect(String address, long silentSinceNanos) {
    inner().suspect(address, silentSinceNanos);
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
