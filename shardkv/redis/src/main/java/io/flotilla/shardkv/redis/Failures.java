package io.flotilla.shardkv.redis;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.handoff.Futures;
import io.flotilla.shardkv.redis.resp.Outage;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import java.nio.charset.StandardCharsets;

/**
 * The error replies for failures of the store. Libraries repeat a command after TRYAGAIN and
 * CLUSTERDOWN, so only a command that certainly had no effect gets one of these. Pure.
 */
public final class Failures {
  private Failures() {}

  /** The reply for a failed call of the node's client. */
  public static Reply of(Throwable thrown) {
    Throwable cause = Futures.causeOf(thrown);
    if (!(cause instanceof FlotillaException failure)) {
      return unknown(String.valueOf(cause));
    }
    String message = String.valueOf(failure.getMessage());
    return switch (failure.code()) {
      case UNKNOWN_OUTCOME -> unknown(message);
      case UNAVAILABLE -> Outage.CLUSTERDOWN.error(asBytes(message));
      case BUSY, SESSION_EXPIRED -> Outage.TRYAGAIN.error(asBytes(message));
      case NO_SPACE -> reply("OOM", message);
      case RESERVED -> reply("READONLY", message);
      // The port checks all else before it sends a transaction.
      case INVALID_ARGUMENT -> Refusal.BYTES.error(asBytes(message));
      default -> Refusal.OTHER.error(asBytes(message));
    };
  }

  /** The reply for a refusal by a caller's rights or limits. */
  public static Reply of(RpcFailure refusal) {
    return switch (refusal.code()) {
      case UNAUTHENTICATED -> reply("NOAUTH", refusal.message());
      case PERMISSION_DENIED -> reply("NOPERM", refusal.message());
      default -> Outage.TRYAGAIN.error(asBytes(refusal.message()));
    };
  }

  private static Reply unknown(String message) {
    return Outage.UNKNOWN.error("the command may have been executed: " + asBytes(message));
  }

  private static Reply reply(String code, String message) {
    return new Reply.Failure(code + " " + asBytes(message));
  }

  private static String asBytes(String message) {
    return new String(message.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  public static Reply tooManyKeys() {
    return Refusal.KEYS.error(
        "an atomic command or a transaction has at most "
            + TransactionLimits.TOTAL_KEYS_MAX
            + " keys");
  }
}
