package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.redis.BlockedCommand;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.DataConnection;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.NamedKeys;
import io.flotilla.shardkv.redis.ReplyRoom;
import io.flotilla.shardkv.redis.commands.CommandTable;
import io.flotilla.shardkv.redis.commands.Keys;
import io.flotilla.shardkv.redis.commit.Job;
import io.flotilla.shardkv.redis.commit.Multi;
import io.flotilla.shardkv.redis.keyspace.Keyspace;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Blocking;
import io.flotilla.shardkv.redis.rows.Rule;
import io.flotilla.shardkv.redis.store.Store;
import io.flotilla.shardkv.redis.store.WatchedKeys;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The data commands of one connection. Owned by the loop. */
final class ConnectionState implements DataConnection {
  private static final Reply NO_ROOM = Failures.of(CallerMemory.FULL);

  private final Store store;
  private final Keyspace keyspace;
  private final CommandOrder order;
  private final BiFunction<Job, Blocking.Wait, Waiter> newWaiter;
  private Optional<Waiter> waiter = Optional.empty();
  private WatchedKeys watched;
  private Optional<Multi> multi = Optional.empty();

  /** The memory of the transactions between their EXEC and its reply. */
  private long runningBytes;

  ConnectionState(
      Store store,
      CommandOrder order,
      Keyspace keyspace,
      BiFunction<Job, Blocking.Wait, Waiter> newWaiter) {
    this.store = store;
    this.newWaiter = newWaiter;
    this.keyspace = keyspace;
    this.order = order;
    this.watched = new WatchedKeys(store);
  }

  @Override
  public void execute(
      Command command, Request request, Access access, ReplyRoom room, Consumer<Reply> done) {
    List<ByteString> named = command.keys(request);
    List<ByteString> keys = Keys.valid(named);
    if (keys.size() < named.size() && Keys.mustBeValidFor(command)) {
      refused(command);
      done.accept(Keys.INVALID);
      return;
    }
    Job.Caller caller = new Job.Caller(room, order, access);
    Optional<Rule> rule = CommandTable.ruleOf(command.name());
    if (rule.isEmpty()) {
      executeWithoutRule(command, request, caller, done);
    } else if (multi.isPresent()) {
      done.accept(multi.get().add(rule.get(), request));
    } else {
      submit(rule.get(), request, distinct(keys), caller, done);
    }
  }

  private void executeWithoutRule(
      Command command, Request request, Job.Caller caller, Consumer<Reply> done) {
    switch (command.name()) {
      case "multi" -> done.accept(begin());
      case "exec" -> exec(request, caller, done);
      case "discard" -> done.accept(isQueuing() ? forget() : Reply.error("DISCARD without MULTI"));
      case "unwatch" ->
          done.accept(isQueuing() ? queue(request, Reply.OK, () -> Reply.OK) : forget());
      case "watch" -> watch(distinct(command.keys(request)), caller.memory(), done);
      default -> {
        if (isQueuing()) {
          spoil();
          done.accept(Multi.NOT_ALLOWED);
        } else {
          addAlone(
              caller.memory(),
              done,
              reply -> keyspace.execute(command, request, caller.access(), reply));
        }
      }
    }
  }

  private void submit(
      Rule rule, Request request, List<ByteString> keys, Job.Caller caller, Consumer<Reply> done) {
    if (LargeDelete.serves(rule.command(), keys)) {
      addAlone(
          caller.memory(),
          done,
          reply -> new LargeDelete(store, rule, request, caller, reply).start(keys));
    } else if (keys.size() <= TransactionLimits.TOTAL_KEYS_MAX) {
      long deadline = store.newDeadlineNanos();
      Job job =
          new Job(
              rule,
              request,
              keys,
              deadline,
              /* mayOverlap= */ false,
              Optional.empty(),
              caller,
              done);
      if (rule.function() instanceof Blocking command) {
        block(command, job);
      } else {
        order.add(job);
      }
    } else {
      done.accept(Failures.tooManyKeys());
    }
  }

  private void block(Blocking command, Job job) {
    try {
      Optional<Blocking.Wait> wait = command.waitOf(job.request());
      if (wait.isPresent() && !wait.get().keys().stream().allMatch(Keys::isValid)) {
        throw new CommandError(Keys.INVALID);
      }
      waiter = wait.map(keys -> newWaiter.apply(job, keys));
    } catch (CommandError error) {
      job.done().accept(error.reply());
      return;
    }
    waiter.ifPresentOrElse(it -> order.addAlone(it::start), () -> order.add(job));
  }

  @Override
  public Optional<BlockedCommand> blocked() {
    waiter = waiter.filter(it -> !it.isOver());
    return waiter.map(BlockedCommand.class::cast);
  }

  private void addAlone(ReplyRoom room, Consumer<Reply> done, Consumer<Consumer<Reply>> work) {
    order.addAlone(over ->
        attempt(
            room,
            work,
            reply -> {
              over.run();
              done.accept(reply);
            }));
  }

  /** A command that runs alone and lacks room has had no effect, so it can run twice. */
  private static void attempt(
      ReplyRoom room, Consumer<Consumer<Reply>> work, Consumer<Reply> done) {
    work.accept(reply -> {
      boolean hasRoom = !reply.equals(NO_ROOM) && room.admit(ReplyWriter.bytesMax(reply));
      if (hasRoom || !room.mayWait()) {
        done.accept(reply);
      } else {
        room.await(() -> work.accept(done));
      }
    });
  }

  private Reply begin() {
    if (isQueuing()) {
      return Reply.error("MULTI calls can not be nested");
    }
    multi = Optional.of(new Multi(watched.keys()));
    return Reply.OK;
  }

  private void watch(List<ByteString> keys, ReplyRoom room, Consumer<Reply> done) {
    WatchedKeys current = watched;
    if (isQueuing()) {
      done.accept(Reply.error("WATCH inside MULTI is not allowed"));
    } else if (Stream.concat(current.keys().stream(), keys.stream()).distinct().count()
        > TransactionLimits.TOTAL_KEYS_MAX) {
      current.spoil();
      done.accept(Failures.tooManyKeys());
    } else {
      List<ByteString> added = current.add(keys);
      // It runs alone, because a watched key may guard other keys that are read after it.
      addAlone(room, done, reply -> current.read(added, reply));
    }
  }

  private void exec(Request request, Job.Caller caller, Consumer<Reply> done) {
    if (multi.isEmpty()) {
      done.accept(Reply.error("EXEC without MULTI"));
      return;
    }
    Multi commands = multi.get();
    WatchedKeys guards = watched;
    reset();
    Optional<Reply> refusal = commands.refusal(caller.access());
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
    Optional<WatchedKeys> guarded = Optional.of(guards).filter(any -> !any.keys().isEmpty());
    long deadline = store.newDeadlineNanos();
    order.add(
        new Job(
            rule, request, keys, deadline, /* mayOverlap= */ false, guarded, caller, completed));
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
  public Reply queue(Request request, Reply example, Supplier<Reply> command) {
    return multi.orElseThrow().add(request, example, command);
  }

  @Override
  public NamedKeys queuedKeys() {
    return multi.map(Multi::named).orElse(NamedKeys.NONE);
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
  public void refused(Command command) {
    spoil();
    if (command.name().equals("watch")) {
      // SAFETY redis-refused-watches-fail-exec: it would commit without its guard
      watched.spoil();
    }
  }

  @Override
  public void reset() {
    multi = Optional.empty();
    watched = new WatchedKeys(store);
  }
}
