package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.request.Requests;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The priorities of one run of {@code atomically} after several conflicts. Leaders give out
 * priority on a key or prefix in the order of the requests, and delay its other writers meanwhile.
 * Any thread. Not for applications.
 */
public final class KeyPriorities {
  private static final long MILLIS_MIN = 100;

  /** The order of locks, so that priorities and locks never wait for each other in a cycle. */
  private static final Comparator<ByteString> ORDER =
      Comparator.<ByteString>comparingInt(KeySlot::slot).thenComparing(KeyOrder.UNSIGNED);

  /** The keys that a run has read or written, and the prefixes that it has scanned. */
  record Used(List<ByteString> keys, List<ByteString> prefixes) {
    /** Leaves out what a shorter prefix covers. */
    private List<ByteString> inOrder() {
      return Stream.concat(keys.stream(), prefixes.stream())
          .filter(key -> prefixes.stream().noneMatch(by -> key.startsWith(by) && !key.equals(by)))
          .distinct()
          .sorted(ORDER)
          .toList();
    }
  }

  private final KeyValueStore store;
  private final long id;
  private final Collection<ByteString> held = new ConcurrentLinkedQueue<>();

  /**
   * @param id 0 for a run without priorities
   */
  public KeyPriorities(KeyValueStore store, long id) {
    this.store = store;
    this.id = id;
  }

  /**
   * Completes when the run has priority on each key, or a request has failed.
   *
   * @param runNanos how long a run and its commit take
   */
  public CompletableFuture<?> take(List<ByteString> keys, long runNanos, BooleanSupplier isOver) {
    return take(new Used(keys, List.of()), runNanos, isOver);
  }

  /** The same for keys and prefixes. */
  CompletableFuture<?> take(Used used, long runNanos, BooleanSupplier isOver) {
    CompletableFuture<?> taken = CompletableFuture.completedFuture(null);
    if (id == 0) {
      return taken;
    }
    List<ByteString> keys = used.inOrder();
    long needed = 2L * (keys.size() + 1) * TimeUnit.NANOSECONDS.toMillis(runNanos);
    int millis =
        (int) Math.min(TransactionLimits.PRIORITY_MILLIS_MAX, Math.max(MILLIS_MIN, needed));
    for (ByteString key : keys) {
      taken =
          taken.thenCompose(
              any -> {
                if (isOver.getAsBoolean()) {
                  return CompletableFuture.completedFuture(false);
                }
                held.add(key);
                return ask(key, used.prefixes().contains(key), millis);
              });
    }
    return taken.exceptionally(any -> null);
  }

  /** The commit passes the run's priorities. If it writes, it also ends those on its keys. */
  public Transaction pass(Transaction commit) {
    if (held.isEmpty() || commit.request().getThenCount() == 0) {
      return commit;
    }
    held.removeAll(TransactionLimits.keys(commit.request()));
    return new Transaction(commit.request().toBuilder().setPriority(id).build());
  }

  /** Ends the remaining priorities. One that this misses ends by its time. */
  public void end() {
    List<ByteString> keys = List.copyOf(held);
    held.clear();
    for (ByteString key : keys) {
      // In a stage, so that a wrapper's exception does not reach the caller.
      var unused = CompletableFuture.completedFuture(key).thenCompose(each -> ask(each, false, 0));
    }
  }

  private CompletableFuture<Boolean> ask(ByteString key, boolean isPrefix, int millis) {
    return store.call(
        key,
        () ->
            Requests.exists(key)
                .setPriority(id)
                .setPriorityMillis(millis)
                .setPriorityOnPrefix(isPrefix),
        outcome -> true);
  }
}
