package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.runtime.WatchedLoop;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.PutIfVersionResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client of one cluster. Reads and writes are linearizable, and each write takes effect at most
 * once however often the client retries it.
 *
 * <p>Thread-safe. Calls in flight are limited by {@link ClientConfig#maxPending} and to 256 MiB of
 * keys and values; beyond that, a call returns a future that has already failed with BUSY. Futures
 * are completed on the client's own thread, so continuations must not block. A continuation that
 * waits for another call gets an {@link IllegalStateException}. A failed call completes with a
 * {@link FlotillaException}, whose code says whether the call may have taken effect.
 */
public final class FlotillaClient implements AutoCloseable {
  private static final long PENDING_BYTES_MAX = 256L << 20;

  private final ClientSeams seams;
  private final PendingLimit pending;
  private final Calls calls;
  private final MapWatch watch;
  private final Sessions sessions;
  private final ShardRouter router;
  private final AdminClient admin;
  private final ReplicaClient replicas;
  private final long deadlineNanos;
  private final Runnable onClosed;
  private final Inbox<PendingCall> inbox;
  private final Inbox<Scan> scanInbox;
  private final Map<Scan, Boolean> scans = new LinkedHashMap<>();

  private FlotillaClient(ClientSeams seams, ClientConfig config, Runnable onClosed) {
    this.seams = seams;
    this.onClosed = onClosed;
    this.deadlineNanos = config.deadline().toNanos();
    this.pending = new PendingLimit(config.maxPending(), PENDING_BYTES_MAX);
    Endpoints endpoints = new Endpoints(config.endpoints(), seams.random());
    this.router = new ShardRouter();
    this.watch = new MapWatch(seams, endpoints);
    this.sessions = new Sessions(seams, new Endpoints(config.endpoints(), seams.random()));
    this.calls = new Calls(seams, router, sessions, watch, config.endpoints());
    this.admin =
        new AdminClient(seams, new Endpoints(config.endpoints(), seams.random()), deadlineNanos);
    this.replicas = new ReplicaClient(seams, deadlineNanos);
    this.inbox =
        new Inbox<>(seams.loop(), calls::submit, call -> call.completion.failed(Calls.closed()));
    this.scanInbox = new Inbox<>(seams.loop(), this::start, Scan::refuse);
    watch.onClusterChanged(this::forgetCluster);
    watch.onMap(
        map -> {
          admin.learn(map);
          calls.take(map);
        });
    seams.loop().execute(watch::start);
  }

  /** Connects to a cluster, given the client addresses ({@code host:port}) of some of its nodes. */
  public static FlotillaClient connect(String... endpoints) {
    return connect(ClientConfig.of(List.of(endpoints)));
  }

  /** Connects with the given settings. Returns immediately; calls wait for the cluster. */
  public static FlotillaClient connect(ClientConfig config) {
    AtomicReference<Runnable> onBroken = new AtomicReference<>();
    NetworkLoop loop =
        new NetworkLoop(
            "flotilla-client",
            failure -> {
              broken(failure);
              Optional.ofNullable(onBroken.get()).ifPresent(Runnable::run);
            });
    GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, loop, config.tls());
    WatchedLoop watched =
        new WatchedLoop(loop, config.deadline().toNanos(), FlotillaClient::blocked);
    ClientSeams seams = new ClientSeams(watched, rpc, new SplittableRandom());
    FlotillaClient client =
        new FlotillaClient(
            seams,
            config,
            () -> {
              watched.close();
              rpc.close();
              loop.close();
            });
    onBroken.set(client::abandon);
    return client;
  }

  /** Creates a client on the given seams, as the simulator does. The caller still owns them. */
  public static FlotillaClient over(ClientSeams seams, ClientConfig config) {
    return new FlotillaClient(seams, config, () -> {});
  }

  /** Reads {@code key} linearizably. The result is empty if the key is absent. */
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return get(key, ReadLevel.LINEARIZABLE);
  }

  /** Reads {@code key} at the given consistency level. */
  public CompletableFuture<Optional<ByteString>> get(ByteString key, ReadLevel level) {
    return call(
        () -> Requests.get(key, level),
        key,
        0,
        outcome ->
            outcome.getGet().getFound()
                ? Optional.of(outcome.getGet().getValue())
                : Optional.empty());
  }

  /** The value of {@code key} with its version. */
  public CompletableFuture<Optional<VersionedValue>> getVersioned(ByteString key) {
    return call(
        () -> Requests.get(key, ReadLevel.LINEARIZABLE),
        key,
        0,
        outcome -> versioned(outcome.getGet()));
  }

  /** Sets {@code key} to {@code value}. */
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    return call(() -> Requests.put(key, value), key, value.size(), done -> null);
  }

  /** Appends {@code value} to the current value. An absent key counts as empty. */
  public CompletableFuture<Void> append(ByteString key, ByteString value) {
    return call(() -> Requests.append(key, value), key, value.size(), done -> null);
  }

  /** Removes {@code key}. The result says whether it existed. */
  public CompletableFuture<Boolean> delete(ByteString key) {
    return call(() -> Requests.delete(key), key, 0, outcome -> outcome.getDelete().getExisted());
  }

  /**
   * Sets {@code key} if its value is {@code expected}; an empty optional means that the key must be
   * absent. The result says whether the key was set.
   */
  public CompletableFuture<Boolean> compareAndSet(
      ByteString key, Optional<ByteString> expected, ByteString value) {
    return call(
        () -> Requests.compareAndSet(key, expected, value),
        key,
        expected.orElse(ByteString.EMPTY).size() + value.size(),
        outcome -> outcome.getCompareAndSet().getSwapped());
  }

  /** Sets {@code key} if its version is {@code version}; 0 means that it must be absent. */
  public CompletableFuture<PutResult> putIfVersion(ByteString key, ByteString value, long version) {
    return call(
        () -> Requests.putIfVersion(key, value, version),
        key,
        value.size(),
        outcome -> putResult(outcome.getPutIfVersion()));
  }

  /**
   * Reads a page of the keys that start with {@code prefix}, in unsigned byte order across all
   * shards.
   *
   * <p>Each shard is read linearizably, but there is no snapshot across shards. Shards may move
   * between pages. Cancelling the future also stops the scan on the servers.
   *
   * @param limit the maximum number of rows, 1 to 10,000
   * @param token {@link ScanPage#next} of the previous page; empty for the first page
   */
  public CompletableFuture<ScanPage> scan(
      ByteString prefix, int limit, Optional<ByteString> token) {
    return scan(
        ScanRequest.newBuilder()
            .setPrefix(prefix)
            .setAfter(token.orElse(ByteString.EMPTY))
            .setLimit(limit)
            .build(),
        ScanRows::page);
  }

  /**
   * One page of a scan with the options of the unary {@code Scan} call: an upper bound, and keys
   * without values. While the response has {@code more}, the next page begins after its last key.
   */
  public CompletableFuture<ScanResponse> scan(ScanRequest request) {
    return scan(request, rows -> rows.response(router.map().orElseThrow().shardCount()));
  }

  private <T> CompletableFuture<T> scan(ScanRequest request, Function<ScanRows, T> result) {
    CompletableFuture<T> page = seams.loop().newFuture();
    try {
      Requests.checkScan(request);
      enter(0);
    } catch (FlotillaException invalid) {
      page.completeExceptionally(invalid);
      return page;
    }
    long deadline = seams.loop().nanoTime() + deadlineNanos;
    Scan scan =
        new Scan(
            new Scan.Request(request, deadline),
            new Scan.Context(seams, router, watch, calls),
            page,
            rows -> page.complete(result.apply(rows)),
            this::over);
    scanInbox.add(scan);
    var unused =
        page.whenComplete(
            (rows, failure) -> {
              if (page.isCancelled()) {
                seams.loop().execute(scan::cancel);
              }
            });
    return page;
  }

  /** The controller's operations. */
  public AdminClient admin() {
    return admin;
  }

  /** Maintenance calls that go directly to the replicas of a group. */
  public ReplicaClient replicas() {
    return replicas;
  }

  /** Fails all pending and future calls, and disconnects. Idempotent. */
  @Override
  public void close() {
    refuse();
    seams.loop().execute(this::disconnect);
  }

  private void forgetCluster() {
    calls.forgetCluster();
    failScans(
        new FlotillaException(
            FlotillaException.Code.UNAVAILABLE, "a different cluster took over the endpoints"));
  }

  private void failScans(FlotillaException failure) {
    List.copyOf(scans.keySet()).forEach(scan -> scan.fail(failure));
  }

  private void disconnect() {
    watch.close();
    sessions.close();
    calls.close();
    failScans(Calls.closed());
    admin.close();
    replicas.close();
    onClosed.run();
  }

  /** Fails all calls after the loop has died, so that no caller waits forever. */
  private void abandon() {
    refuse();
    disconnect();
  }

  private void refuse() {
    inbox.close();
    scanInbox.close();
    admin.refuse();
    replicas.refuse();
  }

  private void start(Scan scan) {
    if (!scan.isOver()) {
      scans.put(scan, true);
      scan.start();
    }
  }

  private void over(Scan scan) {
    scans.remove(scan);
    pending.release(0);
  }

  private <T> CompletableFuture<T> call(
      Supplier<Operation.Builder> request,
      ByteString key,
      int valueBytes,
      Function<Outcome, T> result) {
    CompletableFuture<T> future = seams.loop().newFuture();
    try {
      Operation.Builder operation = request.get();
      int bytes = key.size() + valueBytes;
      enter(bytes);
      PendingCall call =
          new PendingCall(
              operation,
              operation.getRequestCase() != Operation.RequestCase.GET,
              KeySlot.slot(key),
              seams.loop().nanoTime() + deadlineNanos,
              new FutureCompletion<>(future, result, pending, bytes));
      inbox.add(call);
    } catch (FlotillaException refused) {
      future.completeExceptionally(refused);
    }
    return future;
  }

  private void enter(int bytes) {
    if (!pending.tryAcquire(bytes)) {
      throw new FlotillaException(
          FlotillaException.Code.BUSY, "the client's limit on pending calls or bytes is reached");
    }
  }

  private static FlotillaException blocked() {
    return new FlotillaException(
        FlotillaException.Code.UNKNOWN_OUTCOME,
        "a continuation blocks the client's thread; the call may still take effect");
  }

  /** Logs a broken invariant that has stopped the client. */
  private static void broken(Throwable failure) {
    System.getLogger(FlotillaClient.class.getName())
        .log(System.Logger.Level.ERROR, "the client has stopped", failure);
  }

  private static Optional<VersionedValue> versioned(GetResponse response) {
    return response.getFound()
        ? Optional.of(new VersionedValue(response.getValue(), response.getVersion()))
        : Optional.empty();
  }

  private static PutResult putResult(PutIfVersionResponse response) {
    return new PutResult(response.getStored(), response.getVersion());
  }

  /** Converts an outcome to the caller's result and completes the future. */
  private record FutureCompletion<T>(
      CompletableFuture<T> future, Function<Outcome, T> result, PendingLimit pending, int bytes)
      implements PendingCall.Completion {
    @Override
    public void answered(Outcome outcome) {
      pending.release(bytes);
      future.complete(result.apply(outcome));
    }

    @Override
    public void failed(FlotillaException failure) {
      pending.release(bytes);
      future.completeExceptionally(failure);
    }
  }
}
