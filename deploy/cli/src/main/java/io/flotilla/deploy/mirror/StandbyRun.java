package io.flotilla.deploy.mirror;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.ThreadEventLoop;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.mirror.StandbyRefusal;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Runs a mirror or a change of roles on a loop of its own, and waits for its end. */
final class StandbyRun {
  private StandbyRun() {}

  /** Runs a change of roles, which {@code command} continues if it fails. */
  static <T> T toEnd(
      String change, String command, Function<EventLoop, CompletableFuture<T>> work) {
    try {
      return of(work)
          .orElseThrow(() -> CommandFailure.of(Exit.UNKNOWN, "interrupted; run %s again", command));
    } catch (FlotillaException failure) {
      if (Exit.of(failure.code()) == Exit.USAGE) {
        throw failure;
      }
      throw CommandFailure.of(
          Exit.afterAnEffect(Exit.of(failure.code())),
          "the %s is not finished: %s; run %s again",
          change,
          ofOneCall(Reasons.of(failure)),
          command);
    }
  }

  /** The failure of one call says nothing about the effects of the calls before it. */
  static String ofOneCall(String reason) {
    return reason.replace("; nothing was changed", "");
  }

  /** The result; empty if this thread was interrupted. */
  static <T> Optional<T> of(Function<EventLoop, CompletableFuture<T>> work) {
    CompletableFuture<T> broken = new CompletableFuture<>();
    try (ThreadEventLoop loop =
        new ThreadEventLoop("flotilla-mirror", broken::completeExceptionally)) {
      return Optional.ofNullable(work.apply(loop).applyToEither(broken, result -> result).get());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof StandbyRefusal refusal) {
        throw CommandFailure.of(Exit.NO, "%s", ofOneCall(Reasons.of(refusal)));
      }
      throw failure.getCause() instanceof RuntimeException known
          ? known
          : new IllegalStateException(failure.getCause());
    }
  }
}
