package io.flotilla.shardctrler.routing;

import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcReply;

/** A controller replica on this node, if there is one. On the loop. */
public interface ControllerBackend {
  /** Whether this replica leads as far as it knows. */
  boolean leads();

  /** Client address of the leader as far as known; empty if not. */
  String leaderAddress();

  /** Serves a call as the leader. */
  void serve(Call call, RpcReply reply);
}
