package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a pipeline from removing what it has failed to read because of a limit that Redis lacks. A
 * removal that had arrived before the refusal cannot have been sent in knowledge of it. Positions
 * count the bytes of the connection's input. Owned by the loop.
 */
final class RefusedReads {
  private static final List<String> REMOVALS =
      List.of(
          "del",
          "unlink",
          "ltrim",
          "xtrim",
          "zremrangebyrank",
          "zremrangebyscore",
          "zremrangebylex");

  private static final Reply NO_ROOM = Failures.of(CallerMemory.FULL);
  private static final Reply UNREAD =
      Refusal.OTHER.error(
          "an earlier read of the key in this pipeline was refused, so nothing is removed");

  /** How far the input had arrived when a read of each key was refused, in ascending order. */
  private final Map<ByteString, Long> ends = new LinkedHashMap<>();

  private long arrived;
  private long taken;

  void countArrived(int bytes) {
    arrived += bytes;
  }

  void countTaken(int bytes) {
    taken += bytes;
  }

  /** The end of the command that was taken last. */
  long position() {
    return taken;
  }

  /** Whether a write has had no effect, and a program may believe that it has copied its keys. */
  static boolean isRefusedCopy(Command command, Reply reply) {
    return isLimit(reply)
        && (command.has(Command.Flag.STORES)
            || command.has(Command.Flag.SCRIPT)
            || command.name().equals("copy"));
  }

  /** Damage is no limit, and its error advises the removal. */
  private static boolean isLimit(Reply reply) {
    return reply instanceof Reply.Failure failure
        && (failure.refusal().filter(cause -> cause != Refusal.DAMAGE).isPresent()
            || reply.equals(NO_ROOM));
  }

  /** Takes the reply of a read, or of a refused copy. */
  void note(Command command, Request request, Reply reply) {
    if (isLimit(reply)) {
      for (ByteString key : command.keys(request)) {
        ends.remove(key);
        ends.put(key, arrived);
      }
    }
  }

  /** The error for the command that ends at a position, if it must not run. */
  Optional<Reply> vetoOn(Command command, Request request, long position) {
    boolean isBlind =
        !ends.isEmpty()
            && REMOVALS.contains(command.name())
            && command.keys(request).stream()
                .anyMatch(key -> position <= ends.getOrDefault(key, 0L));
    return isBlind ? Optional.of(UNREAD) : Optional.empty();
  }

  /** All commands up to this position have their replies. */
  void forgetUpTo(long position) {
    while (!ends.isEmpty() && ends.values().iterator().next() <= position) {
      ends.remove(ends.keySet().iterator().next());
    }
  }
}
