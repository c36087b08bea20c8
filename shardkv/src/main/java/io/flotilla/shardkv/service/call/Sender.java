package io.flotilla.shardkv.service.call;

import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Call;

/**
 * Whose turn a call uses in a {@code FairQueue}.
 *
 * @param user its {@link Access#number}; 0 for callers in plaintext and for nodes
 * @param connection equal for the calls of one connection. A queue may keep it after that has ended
 */
public record Sender(int user, Object connection) {
  /** The work that a node does for itself. */
  public static final Sender NODE = new Sender(0, "");

  /** The sender of a unary call. */
  public static Sender of(Call call) {
    return new Sender(call.access().number(), call.caller());
  }
}
