package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.client.FlotillaException;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A command, or all commands of one EXEC, on its way to the store.
 *
 * @param keys without repetitions
 * @param deadlineNanos when it must have its reply
 * @param mayOverlap whether it is an increment that follows no command of its connection on the
 *     key. Such jobs have no order and no conflicts, so they need not wait for each other.
 * @param absent the watched keys of an EXEC, if some of them were absent
 * @param memory the account of its connection
 */
record Job(
    Rule rule,
    Request request,
    List<ByteString> keys,
    long deadlineNanos,
    boolean mayOverlap,
    Optional<WatchedKeys> absent,
    CallerMemory memory,
    Consumer<Reply> done) {
  String name() {
    return rule.command().name();
  }

  /** Answers after a failure of the store, which may have hit a write that it committed with. */
  void fail(FlotillaException failure) {
    boolean isRead = rule.command().kind() == Command.Kind.READ;
    done.accept(
        Failures.of(
            isRead && !failure.isRetrySafe()
                ? new FlotillaException(
                    FlotillaException.Code.UNAVAILABLE, "the key's group did not answer in time")
                : failure));
  }
}
