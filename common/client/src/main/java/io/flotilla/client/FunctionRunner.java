package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.CallerLoop;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.atomically.CurrentRun;
import io.flotilla.client.atomically.JoinedTransaction;
import io.flotilla.client.atomically.OptimisticTransaction;
import io.flotilla.client.atomically.RunKeys;
import io.flotilla.client.atomically.StrayCall;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Operation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the functions of {@link KeyValueStore#atomically} with the deadline, back-off and executor
 * of one store.
 *
 * <p>A wrapper may forward nothing but the abstract methods. So it is asked for the runner in a
 * {@link KeyValueStore#call}, whose result it passes on whatever its type. To a store that does not
 * know this question, it is a harmless read.
 */
@Internal
public abstract class FunctionRunner {
  private static final ByteString KEY = ByteString.copyFromUtf8("atomically");

  /** Marks the question. The number of any other call is set only when it is sent. */
  private static final long QUESTION = -1;

  /** The runs of a store that does not back off. */
  private static final int IMMEDIATE_RUNS_MAX = 100;

  final OptimisticTransaction.Setting setting;

  FunctionRunner(OptimisticTransaction.Setting setting) {
    this.setting = setting;
  }

  /** Runs {@code function}, with its reads and commits going to {@code store}. */
  abstract <T> CompletableFuture<T> start(
      KeyValueStore store, Function<TransactionScope, ? extends CompletionStage<T>> function);

  /**
   * Treats a call in the function of another transaction as that one's {@link Nesting} says.
   *
   * @param alone starts {@code function} as a transaction of its own
   */
  final <T> CompletableFuture<T> nest(
      Function<TransactionScope, ? extends CompletionStage<T>> function,
      Supplier<CompletableFuture<T>> alone) {
    Optional<RunKeys> outer = CurrentRun.get();
    if (outer.isEmpty()) {
      return alone.get();
    } else if (outer.get().nesting() == Nesting.INDEPENDENT) {
      return CurrentRun.apart(alone);
    } else if (outer.get().nesting() == Nesting.JOIN && outer.get().isOf(setting.client())) {
      return JoinedTransaction.join(outer.get(), TransactionScope.around(function), setting);
    }
    return CompletableFuture.failedFuture(StrayCall.TRANSACTION.refusalIn(outer.get()));
  }

  /** False if two stores belong to different clients. Two of an unknown kind count as the same. */
  public static boolean isSameClient(KeyValueStore first, KeyValueStore second) {
    return first.equals(second) || clientOf(first).equals(clientOf(second));
  }

  /** Whether a store should answer {@code operation} with {@link #asAnswer}. */
  public static boolean isAskedFor(Operation.Builder operation) {
    return operation.getCall() == QUESTION && operation.getGet().getKey().equals(KEY);
  }

  /** This runner as the result of the call that asked for it, which is an {@code Object}. */
  @SuppressWarnings("unchecked")
  public <T> CompletableFuture<T> asAnswer() {
    return CompletableFuture.completedFuture((T) this);
  }

  /**
   * A runner that repeats a run at once, up to 100 times or until {@code isLate}.
   *
   * @param client is equal for all variants of one client, and for no other store
   * @param isUnwrapped tells those variants from a wrapper, which may map keys
   * @param priorities gives each run a new number for {@link Operation#getPriority}, or 0 for no
   *     priorities
   */
  public static FunctionRunner immediate(
      Object client,
      Predicate<KeyValueStore> isUnwrapped,
      Nesting nesting,
      boolean hasConsistentReads,
      EventLoop loop,
      Optional<Executor> executor,
      BooleanSupplier isLate,
      LongSupplier priorities) {
    OptimisticTransaction.Schedule schedule =
        (conflicts, run) -> {
          if (conflicts == IMMEDIATE_RUNS_MAX || (conflicts > 0 && isLate.getAsBoolean())) {
            return false;
          }
          long priority =
              conflicts < OptimisticTransaction.CONFLICTS_BEFORE_PRIORITIES
                  ? 0
                  : priorities.getAsLong();
          executor.ifPresentOrElse(
              any -> run.accept(priority), () -> loop.execute(() -> run.accept(priority)));
          return true;
        };
    OptimisticTransaction.Setting setting =
        new OptimisticTransaction.Setting(
            new OptimisticTransaction.Client(client, nesting, key -> 0),
            schedule,
            loop,
            executor.orElse(Runnable::run),
            executor.orElse(loop::execute),
            Optional.empty(),
            hasConsistentReads);
    return new FunctionRunner(setting) {
      @Override
      <T> CompletableFuture<T> start(
          KeyValueStore store, Function<TransactionScope, ? extends CompletionStage<T>> function) {
        return new OptimisticTransaction<>(
                store, TransactionScope.around(function), setting, loop.<T>newFuture())
            .start(isUnwrapped.test(store));
      }
    };
  }

  static <T> CompletableFuture<T> runThrough(
      KeyValueStore store, Function<TransactionScope, ? extends CompletionStage<T>> function) {
    Optional<RunKeys> caller = CurrentRun.get();
    Function<FunctionRunner, CompletableFuture<T>> run =
        found ->
            CurrentRun.within(
                caller, () -> found.nest(function, () -> found.start(store, function)));
    CompletableFuture<FunctionRunner> runner =
        ask(store).thenApply(found -> found.orElseGet(() -> ofUnknownStore(store)));
    if (runner.isDone()) {
      return run.apply(runner.join());
    }
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    CompletableFuture<T> result =
        runner.thenCompose(
            found -> {
              CompletableFuture<T> call = run.apply(found);
              Futures.onCancel(cancelled, () -> call.cancel(false));
              return call;
            });
    Futures.onCancel(result, () -> cancelled.cancel(false));
    return result;
  }

  private static Optional<Object> clientOf(KeyValueStore store) {
    return ask(store).join().map(runner -> runner.setting.client().id());
  }

  private static CompletableFuture<Optional<FunctionRunner>> ask(KeyValueStore store) {
    CompletableFuture<Object> answer =
        store.call(KEY, () -> Requests.exists(KEY).setCall(QUESTION), outcome -> outcome);
    return answer.handle(
        (found, failure) ->
            found instanceof FunctionRunner own ? Optional.of(own) : Optional.empty());
  }

  private static FunctionRunner ofUnknownStore(KeyValueStore store) {
    return immediate(
        store,
        any -> false,
        Nesting.JOIN,
        /* hasConsistentReads= */ true,
        new CallerLoop(),
        Optional.of(Runnable::run),
        () -> false,
        () -> 0);
  }
}
