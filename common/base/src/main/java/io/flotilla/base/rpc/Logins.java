package io.flotilla.base.rpc;

import java.util.function.Consumer;

/** Authenticates callers. */
public interface Logins {
  /** Calls one of the callbacks on the node's loop, possibly before it returns. Any thread. */
  void logIn(Origin origin, Consumer<Access> accepted, Consumer<RpcFailure> refused);
}
