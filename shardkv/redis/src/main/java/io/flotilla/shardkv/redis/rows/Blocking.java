package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The function of a command that can wait for its keys. Inside MULTI and scripts it is applied like
 * any other, and does not wait. Elsewhere a {@code Waiter} makes attempts with it. Pure.
 */
public interface Blocking extends BiFunction<Request, Rows, Reply> {
  /**
   * What a request waits for.
   *
   * @param timeoutMillis 0 for no limit
   * @param keys those whose changes may serve it
   * @param takes whether it needs an element for itself. If not, each change wakes all who wait.
   */
  record Wait(long timeoutMillis, List<ByteString> keys, Kind kind, boolean takes) {}

  /** The function of one attempt, with the parts from which another node can build it too. */
  record Attempt(Blocking command, boolean isFirst) implements BiFunction<Request, Rows, Reply> {
    /** The rule of an attempt, for a rule whose function is {@link Blocking}. */
    public static Rule of(Rule rule, boolean isFirst) {
      return new Rule(
          rule.command(), rule.needs(), new Attempt((Blocking) rule.function(), isFirst));
    }

    @Override
    public Reply apply(Request request, Rows rows) {
      return command.attempt(request, rows, isFirst);
    }
  }

  /**
   * Empty if this request does not wait.
   *
   * @throws CommandError if its arguments are wrong
   */
  Optional<Wait> waitOf(Request request);

  /**
   * Tries a request that {@link #waitOf} has accepted.
   *
   * @param isFirst false after an attempt that has found nothing. Redis then ignores a key of
   *     another type.
   */
  Reply attempt(Request request, Rows rows, boolean isFirst);

  /**
   * The request for the next attempt, if the reply of an attempt says that it has found nothing.
   */
  default Optional<Request> next(Request request, Reply reply) {
    return reply instanceof Reply.Nil ? Optional.of(request) : Optional.empty();
  }
}
