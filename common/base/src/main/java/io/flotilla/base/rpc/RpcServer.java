package io.flotilla.base.rpc;

/**
 * The listening side of {@link Rpc}. Methods are bound to handlers before the port opens.
 *
 * <p>An unbound method fails with {@code UNIMPLEMENTED}. Not thread-safe until opened.
 */
public interface RpcServer {
  /** Binds a unary method. */
  void bind(String method, RpcHandler handler);

  /** Binds a streaming method. */
  void bindStream(String method, StreamHandler handler);
}
