package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.client.FunctionRunner;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.View;
import io.flotilla.client.coordination.Coordination;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A store that counts its reads, and lets a test act right after one. */
final class TappedStore implements KeyValueStore {
  private final KeyValueStore store;
  private final List<String> reads = new CopyOnWriteArrayList<>();
  private final AtomicReference<Tap> tap = new AtomicReference<>();

  private record Tap(String prefix, boolean isScan, UnaryOperator<ScanResponse> action) {}

  TappedStore(KeyValueStore store) {
    this.store = store;
  }

  /** Runs {@code action} on a thread of its own, and waits for it. */
  static void elsewhere(Runnable action) {
    CompletableFuture.runAsync(action, task -> new Thread(task).start()).join();
  }

  /** The gets of keys with this prefix since the last call. */
  long takeReads(String prefix) {
    long count = reads.stream().filter(key -> key.startsWith(prefix)).count();
    reads.clear();
    return count;
  }

  void afterGet(String prefix, Runnable action) {
    tap.set(new Tap(prefix, false, running(action)));
  }

  void afterScan(String prefix, Runnable action) {
    changeScan(prefix, running(action));
  }

  /** Changes the answer of the next scan of this prefix that has values. */
  void changeScan(String prefix, UnaryOperator<ScanResponse> change) {
    tap.set(new Tap(prefix, true, change));
  }

  private static UnaryOperator<ScanResponse> running(Runnable action) {
    return page -> {
      elsewhere(action);
      return page;
    };
  }

  private ScanResponse tapped(ByteString key, boolean isScan, ScanResponse page) {
    Tap due = tap.get();
    boolean isDue =
        due != null && due.isScan == isScan && key.toStringUtf8().startsWith(due.prefix);
    return isDue && tap.compareAndSet(due, null) ? due.action.apply(page) : page;
  }

  @Override
  public <T> CompletableFuture<T> call(
      ByteString key, Supplier<Operation.Builder> request, Function<Outcome, T> result) {
    reads.add(key.toStringUtf8());
    CompletableFuture<T> answer = store.call(key, request, result);
    tapped(key, false, ScanResponse.getDefaultInstance());
    return answer;
  }

  @Override
  public CompletableFuture<ScanResponse> scan(ScanRequest request) {
    CompletableFuture<ScanResponse> page = store.scan(request);
    return request.hasValueBytes()
        ? page
        : page.thenApply(read -> tapped(request.getPrefix(), true, read));
  }

  @Override
  public CompletableFuture<TransactionResult> transact(Transaction transaction) {
    return store.transact(transaction);
  }

  @Override
  public KeyValueStore withDeadline(Duration deadline) {
    return this;
  }

  @Override
  public KeyValueStore withConsistentReads(boolean isOn) {
    return this;
  }

  @Override
  public FunctionRunner runner() {
    return store.runner();
  }

  @Override
  public CompletableFuture<Watch> watch(WatchSpec spec) {
    return store.watch(spec);
  }

  @Override
  public CompletableFuture<Feed> feed(FeedSpec spec) {
    return store.feed(spec);
  }

  @Override
  public Coordination coordination() {
    return store.coordination();
  }

  @Override
  public CompletableFuture<View> view() {
    return store.view();
  }

  @Override
  public void close() {
    store.close();
  }
}
