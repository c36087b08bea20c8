package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.DataSession;
import io.flotilla.shardkv.redis.data.CommandOrder.Mode;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The data commands of one connection. Owned by the loop. */
final class Session implements DataSession {
  private static final Reply KEY_LIMIT =
      Reply.error("a key has 1 to " + KeyLimits.KEY_BYTES_MAX + " bytes");

  private final Store store;
  private final KeyQueues queues;
  private final Keyspace keyspace;
  private final CallerMemory memory;
  private final CommandOrder order;
  private WatchedKeys watched;
  private Optional<Multi> multi = Optional.empty();

  /** The memory of the transactions between their EXEC and its reply. */
  private long runningBytes;

  Session(Store store, KeyQueues queues, Keyspace keyspace, CallerMemory memory) {
    this.store = store;
    this.queues = queues;
    this.keyspace = keyspace;
    this.memory = memory;
    this.order = new CommandOrder(store.loop());
    this.watched = new WatchedKeys(store);
  }

  @Override
  public void execute(Command command, Request request, Access access, Consumer<Reply> done) {
    List<ByteString> keys = command.keys(request);
    for (ByteString key : keys) {
      if (key.isEmpty() || key.size() > KeyLimits.KEY_BYTES_MAX) {
        spoil();
        if (command.name().equals("watch")) {
          watched.spoil();
        }
        done.accept(KEY_LIMIT);
        return;
      }
    }
    Optional<Rule> rule = CommandTable.ruleOf(command);
    if (rule.isEmpty()) {
      executeWithoutRule(command, request, access, done);
    } else if (multi.isPresent()) {
      done.accept(multi.get().add(rule.get(), request));
    } else {
      submit(rule.get(), request, distinct(keys), done);
    }
  }

  private void executeWithoutRule(
      Command command, Request request, Access access, Consumer<Reply> done) {
    switch (command.name()) {
      case "multi" -> done.accept(begin());
      case "exec" -> exec(request, access, done);
      case "discard" -> done.accept(isQueuing() ? forget() : Reply.error("DISCARD without MULTI"));
      case "unwatch" -> done.accept(isQueuing() ? queue(request, () -> Reply.OK) : forget());
      case "watch" -> watch(distinct(command.keys(request)), done);
      default -> {
        if (isQueuing()) {
          spoil();
          done.accept(Multi.NOT_ALLOWED);
        } else {
          add(Mode.ALONE, List.of(), done, reply -> keyspace.execute(request, access, reply));
        }
      }
    }
  }

  private void submit(Rule rule, Request request, List<ByteString> keys, Consumer<Reply> done) {
    if (keys.size() <= TransactionLimits.KEYS_MAX) {
      Mode mode = keys.size() == 1 ? Mode.QUEUED : Mode.AFTER_ITS_KEYS;
      boolean mayOverlap = Shortcuts.isIncrement(rule) && order.isIdle(keys.get(0));
      add(mode, keys, done, job(rule, request, keys, mayOverlap, Optional.empty()));
    } else if (ManyKeys.serves(rule.command())) {
      add(
          Mode.ALONE,
          List.of(),
          done,
          reply -> new ManyKeys(store, rule, request, memory, reply).next());
    } else {
      done.accept(Multi.TOO_MANY_KEYS);
    }
  }

  private void add(
      Mode mode, List<ByteString> keys, Consumer<Reply> done, Consumer<Consumer<Reply>> work) {
    order.add(
        mode,
        keys,
        over ->
            work.accept(
                reply -> {
                  over.run();
                  done.accept(reply);
                }));
  }

  private Reply begin() {
    if (isQueuing()) {
      return Reply.error("MULTI calls can not be nested");
    }
    multi = Optional.of(new Multi(watched.keys()));
    return Reply.OK;
  }

  private void watch(List<ByteString> keys, Consumer<Reply> done) {
    WatchedKeys current = watched;
    if (isQueuing()) {
      done.accept(Reply.error("WATCH inside MULTI is not allowed"));
    } else if (Stream.concat(current.keys().stream(), keys.stream()).distinct().count()
        > TransactionLimits.KEYS_MAX) {
      current.spoil();
      done.accept(Multi.TOO_MANY_KEYS);
    } else {
      List<ByteString> added = current.add(keys);
      // It runs alone, because a watched key may guard other keys that are read after it.
      add(Mode.ALONE, List.of(), done, reply -> current.read(added, reply));
    }
  }

  private void exec(Request request, Access access, Consumer<Reply> done) {
    if (multi.isEmpty()) {
      done.accept(Reply.error("EXEC without MULTI"));
      return;
    }
    Multi commands = multi.get();
    WatchedKeys guards = watched;
    reset();
    Optional<Reply> refusal = commands.refusal(access);
    if (refusal.isPresent()) {
      done.accept(refusal.get());
      return;
    }
    Rule rule = commands.rule(guards);
    List<ByteString> keys = commands.keys();
    long bytes = commands.heldBytes() + guards.heldBytes();
    runningBytes += bytes;
    Consumer<Reply> completed =
        reply -> {
          runningBytes -= bytes;
          done.accept(commands.complete(reply));
        };
    if (guards.keys().isEmpty()) {
      submit(rule, request, keys, completed);
      return;
    }
    add(
        Mode.AFTER_ITS_KEYS,
        keys,
        completed,
        job(rule, request, keys, /* mayOverlap= */ false, Optional.of(guards)));
  }

  /** The deadline and the absent keys are taken when the job starts, after any earlier WATCH. */
  private Consumer<Consumer<Reply>> job(
      Rule rule,
      Request request,
      List<ByteString> keys,
      boolean mayOverlap,
      Optional<WatchedKeys> guards) {
    return reply ->
        queues.add(
            new Job(
                rule,
                request,
                keys,
                store.newDeadlineNanos(),
                mayOverlap,
                guards.filter(WatchedKeys::hasAbsentKeys),
                memory,
                reply));
  }

  private Reply forget() {
    reset();
    return Reply.OK;
  }

  private static List<ByteString> distinct(List<ByteString> keys) {
    if (keys.size() == 1) {
      return keys;
    }
    Set<ByteString> sorted = new TreeSet<>(KeyOrder.UNSIGNED);
    sorted.addAll(keys);
    return List.copyOf(sorted);
  }

  @Override
  public boolean isQueuing() {
    return multi.isPresent();
  }

  @Override
  public Reply queue(Request request, Supplier<Reply> command) {
    return multi.orElseThrow().add(request, command);
  }

  @Override
  public long heldBytes() {
    return runningBytes + watched.heldBytes() + (isQueuing() ? multi.orElseThrow().heldBytes() : 0);
  }

  @Override
  public void spoil() {
    multi.ifPresent(Multi::spoil);
  }

  @Override
  public void reset() {
    multi = Optional.empty();
    watched = new WatchedKeys(store);
  }
}
