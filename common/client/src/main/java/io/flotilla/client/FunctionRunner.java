package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.CallerLoop;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.atomically.OptimisticTransaction;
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

  FunctionRunner() {}

  /** Runs {@code function}, with its reads and commits going to {@code store}. */
  public abstract <T> CompletableFuture<T> run(
      KeyValueStore store, Function<TransactionScope, ? extends CompletionStage<T>> function);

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
   * @param priorities gives each run a new number for {@link Operation#getPriority}, or 0 for no
   *     priorities
   */
  public static FunctionRunner immediate(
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
            schedule, loop, executor.orElse(Runnable::run), executor.orElse(loop::execute));
    return new FunctionRunner() {
      @Override
      public <T> CompletableFuture<T> run(
          KeyValueStore store, Function<TransactionScope, ? extends CompletionStage<T>> function) {
        return new OptimisticTransaction<>(
                store, TransactionScope.around(function), setting, loop.<T>newFuture())
            .start();
      }
    };
  }

  static <T> CompletableFuture<T> runThrough(
      KeyValueStore store, Function<TransactionScope, ? extends CompletionStage<T>> function) {
    CompletableFuture<Object> answer =
        store.call(KEY, () -> Requests.exists(KEY).setCall(QUESTION), outcome -> outcome);
    CompletableFuture<FunctionRunner> runner =
        answer.handle(
            (found, failure) -> found instanceof FunctionRunner own ? own : ofUnknownStore());
    if (runner.isDone()) {
      return runner.join().run(store, function);
    }
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    CompletableFuture<T> result =
        runner.thenCompose(
            found -> {
              CompletableFuture<T> call = found.run(store, function);
              Futures.onCancel(cancelled, () -> call.cancel(false));
              return call;
            });
    Futures.onCancel(result, () -> cancelled.cancel(false));
    return result;
  }

  private static FunctionRunner ofUnknownStore() {
    return immediate(new CallerLoop(), Optional.of(Runnable::run), () -> false, () -> 0);
  }
}
