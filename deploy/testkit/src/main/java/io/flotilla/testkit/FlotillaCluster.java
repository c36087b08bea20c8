package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Internals;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FunctionRunner;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Nesting;
import io.flotilla.client.Range;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.TransactionScope;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.View;
import io.flotilla.client.blocking.BlockingStore;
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
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that runs three real servers in the test's JVM, with two groups and 16 shards.
 *
 * <pre>
 * &#64;RegisterExtension static final FlotillaCluster CLUSTER = new FlotillaCluster();
 * </pre>
 *
 * <p>A static field gives the class one cluster, and an instance field gives each test its own.
 * Parameters of the types {@code FlotillaCluster}, {@link KeyValueStore} and {@link FlotillaClient}
 * are resolved, unless a parameterized test supplies them. Classes that share a field may run in
 * parallel. Thread-safe.
 */
public final class FlotillaCluster
    implements KeyValueStore,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        ParameterResolver {
  static {
    Internals.exportTo(FlotillaCluster.class);
  }

  /** Kept after closing, so that later calls fail as those of a closed client do. */
  private volatile Optional<RunningCluster> latest = Optional.empty();

  private boolean isRunning;

  /** The classes and tests that use the cluster now, perhaps in parallel. The last one stops it. */
  private final Set<String> users = new HashSet<>();

  private final Nesting nesting;

  /** A cluster that JUnit or {@link #start} will start. */
  public FlotillaCluster() {
    this(Nesting.JOIN);
  }

  /** The same, and its client has this setting. See {@link FakeFlotilla#FakeFlotilla(Nesting)}. */
  public FlotillaCluster(Nesting nesting) {
    this.nesting = nesting;
  }

  /** Starts an empty cluster unless one is running, and returns when every shard is served. */
  public synchronized FlotillaCluster start() {
    if (!isRunning) {
      latest = Optional.of(new RunningCluster(nesting));
      isRunning = true;
    }
    return this;
  }

  /**
   * Stops the servers and deletes their data. Idempotent. A parameterized test, which closes its
   * arguments, does not stop a cluster that its class still uses.
   */
  @Override
  public synchronized void close() {
    Class<?> caller =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass();
    if (users.isEmpty() || !SuppliedArguments.isCloser(caller)) {
      stop();
    }
  }

  private void stop() {
    if (isRunning) {
      isRunning = false;
      started().close();
    }
  }

  /** The client addresses of nodes 1 to 3, for an application that connects by itself. */
  public List<String> endpoints() {
    return started().endpoints();
  }

  /** The client behind this store, with a deadline of one minute. The cluster closes it. */
  public FlotillaClient client() {
    return started().client();
  }

  /** The node that leads the group of {@code key}. Waits for an election. */
  public int leaderOf(ByteString key) {
    return started().leaderOf(key);
  }

  /** Kills the node that leads the group of {@code key}, and returns its id. */
  public int killLeader(ByteString key) {
    int node = leaderOf(key);
    kill(node);
    return node;
  }

  /** The same for a key that is text. */
  public int killLeader(String key) {
    return killLeader(ByteString.copyFromUtf8(key));
  }

  /** Stops a node as a crash does. The cluster serves while two nodes run. */
  public void kill(int node) {
    started().kill(node);
  }

  /** Starts a node on its old ports and data. A running node is killed first. */
  public void restart(int node) {
    started().restart(node);
  }

  /** Moves the shard of {@code key} to the other group, and returns that group once it owns it. */
  public int moveShard(ByteString key) {
    return started().moveShard(key);
  }

  /** The same for a key that is text. */
  public int moveShard(String key) {
    return moveShard(ByteString.copyFromUtf8(key));
  }

  @Override
  public <T> CompletableFuture<T> call(
      ByteString key, Supplier<Operation.Builder> request, Function<Outcome, T> result) {
    return client().call(key, request, result);
  }

  @Override
  public CompletableFuture<TransactionResult> transact(Transaction transaction) {
    return client().transact(transaction);
  }

  @Override
  public CompletableFuture<ScanResponse> scan(ScanRequest request) {
    return client().scan(request);
  }

  @Override
  public CompletableFuture<Watch> watch(WatchSpec spec) {
    return client().watch(spec);
  }

  @Override
  public CompletableFuture<Map<ByteString, VersionedValue>> getAll(Collection<ByteString> keys) {
    return client().getAll(keys);
  }

  @Override
  public CompletableFuture<Void> putAll(Map<ByteString, ByteString> rows) {
    return client().putAll(rows);
  }

  @Override
  public CompletableFuture<Integer> deleteAll(Collection<ByteString> keys) {
    return client().deleteAll(keys);
  }

  @Override
  public CompletableFuture<Long> deleteRange(Range range) {
    return client().deleteRange(range);
  }

  @Override
  public CompletableFuture<Long> deleteEverything() {
    return client().deleteEverything();
  }

  @Override
  public CompletableFuture<Long> count(Range range) {
    return client().count(range);
  }

  @Override
  public BlockingStore<String, String> blocking() {
    return client().blocking();
  }

  @Override
  public CompletableFuture<View> view() {
    return client().view();
  }

  @Override
  public CompletableFuture<Feed> feed(FeedSpec spec) {
    return client().feed(spec);
  }

  @Override
  public Coordination coordination() {
    return client().coordination();
  }

  @Override
  public KeyValueStore withDeadline(Duration deadline) {
    return client().withDeadline(deadline);
  }

  @Override
  public FunctionRunner runner() {
    return client().runner();
  }

  @Override
  public KeyValueStore withConsistentReads(boolean isOn) {
    return client().withConsistentReads(isOn);
  }

  @Override
  public <T> CompletableFuture<T> atomically(
      Function<TransactionScope, ? extends CompletionStage<T>> function) {
    return client().atomically(function);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    enter(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    enter(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    leave(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    leave(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return List.of(FlotillaCluster.class, KeyValueStore.class, FlotillaClient.class)
            .contains(parameter.getParameter().getType())
        && !SuppliedArguments.cover(parameter, context);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    // With one instance per class, the constructor runs before beforeAll.
    if (context.getTestMethod().isEmpty()) {
      enter(context);
    }
    start();
    return parameter.getParameter().getType() == FlotillaClient.class ? client() : this;
  }

  private synchronized void enter(ExtensionContext context) {
    users.add(context.getUniqueId());
    start();
    started().reconnectIfClosed();
  }

  private synchronized void leave(ExtensionContext context) {
    if (users.remove(context.getUniqueId()) && users.isEmpty()) {
      stop();
    }
  }

  private RunningCluster started() {
    return latest.orElseThrow(() ->
        new IllegalStateException(
            "the cluster is not started; use @RegisterExtension or call start()"));
  }
}
