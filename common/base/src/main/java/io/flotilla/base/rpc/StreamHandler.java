package io.flotilla.base.rpc;

/** Serves streaming methods. Called on a transport thread, once for each stream opened. */
public interface StreamHandler {
  /** Accepts {@code stream} and returns the listener for its frames. */
  RpcStream.Listener accept(RpcStream stream);
}
