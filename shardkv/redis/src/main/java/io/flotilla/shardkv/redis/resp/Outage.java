package io.flotilla.shardkv.redis.resp;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why the store cannot serve a command at present. The name is the error's code, so it is also
 * known for an error that another node has sent.
 */
public enum Outage {
  /** The key's group has no leader, or cannot be reached. The command has had no effect. */
  CLUSTERDOWN,
  /** The node or the user is at a limit. The command has had no effect. */
  TRYAGAIN,
  /** A write may have taken effect. No library knows this code, so none retries the command. */
  UNKNOWN;

  public Reply.Failure error(String message) {
    return new Reply.Failure(name() + " " + message);
  }

  public static Optional<Outage> of(Reply.Failure failure) {
    return Stream.of(values()).filter(each -> each.name().equals(failure.code())).findFirst();
  }
}
