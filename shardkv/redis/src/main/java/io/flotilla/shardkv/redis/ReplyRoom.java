package io.flotilla.shardkv.redis;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The memory of a connection, as one command sees it. A command that finds no room has had no
 * effect, so it can run again when the client has taken the earlier replies. Owned by the loop.
 */
public interface ReplyRoom extends CallerMemory {
  /** Whether a reply of this size has room. If so, it will not be refused when it is given. */
  boolean admit(long replyBytes);

  /** Whether the command can still wait for room. Otherwise a lack of room refuses it. */
  boolean mayWait();

  /** Runs {@code then} once the earlier replies have left, or the connection has ended. */
  void await(Runnable then);

  /** Whether the connection has ended. */
  boolean isClosed();

  /**
   * The error for the command, if it would remove what its connection has failed to read.
   *
   * @param isSeen whether an earlier command of the same transaction reads a key
   */
  default Optional<Reply> vetoOn(Command command, Request request, Predicate<ByteString> isSeen) {
    return Optional.empty();
  }
}
