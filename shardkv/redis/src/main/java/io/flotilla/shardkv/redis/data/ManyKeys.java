package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.request.Requests;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.commands.Keys;
import io.flotilla.shardkv.redis.commit.Commit;
import io.flotilla.shardkv.redis.commit.Job;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rule;
import io.flotilla.shardkv.redis.store.HeldValues;
import io.flotilla.shardkv.redis.store.Store;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A DEL, EXISTS or MGET with very many keys. Caches send such commands, and do not need them to be
 * atomic. Each key is a call of its own. Owned by the loop.
 */
final class ManyKeys {
  /** Up to this many keys, such a command is a transaction instead. */
  static final int ATOMIC_KEYS_MAX = 128;

  private static final List<String> COMMANDS = List.of("del", "unlink", "exists", "touch", "mget");
  private static final int CALLS_AT_ONCE = 64;
  private static final long VALUE_BYTES_MAX = 32 << 20;

  private final Store store;
  private final Rule rule;
  private final Request request;
  private final Job.Caller caller;
  private final Consumer<Reply> done;
  private final HeldValues held;
  private final List<Reply> values = new ArrayList<>();

  /** The places of the large strings among the values. They are read last. */
  private final ArrayDeque<Integer> large = new ArrayDeque<>();

  private int position = 1;
  private long found;

  ManyKeys(Store store, Rule rule, Request request, Job.Caller caller, Consumer<Reply> done) {
    this.store = store;
    this.rule = rule;
    this.request = request;
    this.caller = caller;
    this.held = new HeldValues(caller.memory(), store.node().options().workLimit().heldBytes());
    this.done = held.releasing(done);
  }

  static boolean serves(Command command) {
    return COMMANDS.contains(command.name());
  }

  void start() {
    caller.memory().vetoOn(rule.command(), request).ifPresentOrElse(done, this::next);
  }

  private void next() {
    if (held.bytes() > VALUE_BYTES_MAX) {
      done.accept(Refusal.BYTES.error("MGET returns at most " + VALUE_BYTES_MAX + " bytes"));
    } else if (position == request.size() && !large.isEmpty()) {
      readLarge();
    } else if (position == request.size()) {
      done.accept(rule.needs() == Rule.Needs.HEAD ? Reply.of(found) : new Reply.Array(values));
    } else {
      int from = position;
      position = Math.min(request.size(), from + CALLS_AT_ONCE);
      store.when(
          held.counting(request.words().subList(from, position).stream().map(this::call).toList()),
          outcomes -> {
            outcomes.forEach(this::take);
            next();
          },
          this::failed);
    }
  }

  private CompletableFuture<Outcome> call(ByteString key) {
    if (!Keys.isValid(key)) {
      return CompletableFuture.completedFuture(Outcome.getDefaultInstance());
    } else if (isDelete()) {
      return store.call(key, Requests.delete(key));
    }
    return store.call(
        key,
        rule.needs() == Rule.Needs.HEAD
            ? Requests.exists(key)
            : Requests.get(key, ReadLevel.LINEARIZABLE));
  }

  private void take(Outcome outcome) {
    GetResponse got = outcome.getGet();
    found += got.getFound() || outcome.getDelete().getExisted() ? 1 : 0;
    if (rule.needs() != Rule.Needs.HEAD
        && got.getCollection()
        && CollectionRows.isString(got.getValue())) {
      large.add(values.size());
    }
    values.add(got.getFound() && !got.getCollection() ? Reply.of(got.getValue()) : Reply.NIL);
  }

  /** Only a commit reads the pages of a large string together with its head. */
  private void readLarge() {
    int place = large.remove();
    ByteString key = request.word(place + 1);
    Consumer<Reply> taking =
        reply -> {
          if (!(reply instanceof Reply.Array one)) {
            done.accept(reply);
          } else if (held.add(ReplyWriter.bytesMax(one))) {
            values.set(place, one.items().get(0));
            next();
          } else {
            failed(held.refusal());
          }
        };
    Request single = new Request(List.of(request.word(0), key), request.database());
    Job job =
        new Job(
            rule,
            single,
            List.of(key),
            store.newDeadlineNanos(),
            /* mayOverlap= */ false,
            Optional.empty(),
            caller,
            taking);
    new Commit(store, List.of(job), (rest, areRefused) -> {}).start();
  }

  private void failed(FlotillaException failure) {
    // A standby refuses all deletes alike. After any other failure, some keys may be gone.
    boolean isPartial = isDelete() && failure.code() != FlotillaException.Code.RESERVED;
    done.accept(
        Failures.of(
            isPartial
                ? new FlotillaException(
                    FlotillaException.Code.UNKNOWN_OUTCOME,
                    "some keys may be deleted; " + failure.getMessage())
                : failure));
  }

  private boolean isDelete() {
    return rule.command().kind() == Command.Kind.WRITE;
  }
}
