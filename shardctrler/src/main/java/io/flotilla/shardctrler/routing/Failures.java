package io.flotilla.shardctrler.routing;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;

/** Creates the failures of controller calls. */
public final class Failures {
  private Failures() {}

  public static RpcFailure invalid(String why) {
    return new RpcFailure(Code.INVALID_ARGUMENT, why);
  }

  public static RpcFailure unavailable(String why) {
    return new RpcFailure(Code.UNAVAILABLE, why);
  }

  public static RpcFailure busy(String why) {
    return new RpcFailure(Code.BUSY, why);
  }

  public static RpcFailure unknown(String why) {
    return new RpcFailure(Code.UNKNOWN_OUTCOME, why);
  }
}
