package io.flotilla.bench.drill;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.v1.MoveMessage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Makes admin calls with retries, and waits as long as the cluster makes progress. The cluster may
 * be busy or briefly without a leader. One thread; blocks.
 */
public final class RetryingAdmin {
  private static final long POLL_MILLIS = 50;

  /** An election on a starved machine takes tens of seconds, and nothing moves meanwhile. */
  private static final long STALL_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

  private final AdminClient admin;

  public RetryingAdmin(AdminClient admin) {
    this.admin = admin;
  }

  /** Retries a call for up to two minutes. The call must be idempotent. */
  public <T> T ask(Function<AdminClient, CompletableFuture<T>> call) {
    long begunNanos = System.nanoTime();
    while (true) {
      try {
        return call.apply(admin).join();
      } catch (CompletionException failure) {
        boolean isTransient =
            failure.getCause() instanceof FlotillaException known
                && !known.isDenial()
                && known.code() != FlotillaException.Code.INVALID_ARGUMENT;
        if (!isTransient || System.nanoTime() - begunNanos > STALL_NANOS_MAX) {
          throw failure;
        }
        sleep();
      }
    }
  }

  /** The latest map. */
  public ShardMap map() {
    return ask(asked -> asked.query(-1));
  }

  /** The highest move id so far. Higher ids belong to later steps. */
  public long lastMove() {
    return ask(asked -> asked.moves(true)).getMovesList().stream()
        .mapToLong(MoveMessage::getId)
        .max()
        .orElse(0);
  }

  /** Whether every shard has an owner, and is where it should be. */
  public static boolean isOwned(ShardMap map) {
    return map.shards().stream()
        .allMatch(shard -> shard.owner() != 0 && shard.owner() == shard.target());
  }

  /**
   * Waits until {@code condition} is true, or no move has made progress for two minutes.
   *
   * @return a description of the stalled work; empty if {@code condition} became true
   */
  public Optional<String> until(BooleanSupplier condition) {
    StallDetector stall = new StallDetector(System.nanoTime());
    while (!condition.getAsBoolean()) {
      stall.saw(ask(asked -> asked.moves(false)), System.nanoTime());
      if (stall.nanos(System.nanoTime()) > STALL_NANOS_MAX) {
        return Optional.of(stall.text());
      }
      sleep();
    }
    return Optional.empty();
  }

  private static void sleep() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the cluster", stop);
    }
  }
}
