package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Fetches one page of a scan: queries each owner for its shards, retries shards that have moved,
 * and merges the rows. Owned by the loop.
 *
 * <p>Each owner contributes only part of the page, so the owners share one page's budget for
 * values. If the first row exceeds its owner's share, the keys determine the page's end, and the
 * affected shards are read again up to there with all values. The rows of one shard thus always
 * come from a single read.
 */
final class Scan {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** The scan's arguments and deadline. */
  record Request(ScanRequest scan, long deadlineNanos) {
    boolean isForKeys() {
      return scan.hasValueBytes() && scan.getValueBytes() == 0;
    }
  }

  /** The parts of the client that a scan uses. */
  record Context(ClientSeams seams, ShardRouter router, MapWatch watch, Calls calls) {}

  private final Request request;
  private final Context client;
  private final Backoff backoff;
  private final CompletableFuture<?> page;
  private final Consumer<ScanRows> onRows;
  private final Consumer<Scan> onOver;
  private final TreeSet<Integer> missing = new TreeSet<>();
  private ScanRows rows;
  private final List<PendingCall> asked = new ArrayList<>();
  private boolean wantsAllValues;
  private int underWay;
  private int retries;
  private boolean isOver;

  /**
   * @param onRows completes {@code page}
   * @param onOver called once, when the page is complete or has failed
   */
  Scan(
      Request request,
      Context client,
      CompletableFuture<?> page,
      Consumer<ScanRows> onRows,
      Consumer<Scan> onOver) {
    this.request = request;
    this.client = client;
    this.backoff = new Backoff(client.seams().random());
    this.page = page;
    this.onRows = onRows;
    this.onOver = onOver;
    this.rows = new ScanRows(request.scan());
  }

  /** Begins as soon as there is a map. */
  void start() {
    if (client.router().map().isEmpty()) {
      later(this::start);
      return;
    }
    rows = new ScanRows(request.scan());
    wantsAllValues = false;
    for (int shard = 0; shard < shardCount(); shard++) {
      missing.add(shard);
    }
    askOwners();
  }

  /** Ends the scan without a page, also on the servers. */
  void fail(FlotillaException failure) {
    if (!isOver) {
      isOver = true;
      asked.forEach(client.calls()::cancel);
      onOver.accept(this);
      page.completeExceptionally(failure);
    }
  }

  /** Called when the caller has cancelled the future. */
  void cancel() {
    fail(new FlotillaException(FlotillaException.Code.UNAVAILABLE, "cancelled"));
  }

  boolean isOver() {
    return isOver;
  }

  /** Fails the scan before it starts. Any thread. */
  void refuse() {
    page.completeExceptionally(Calls.closed());
  }

  private void askOwners() {
    TreeMap<Integer, List<Integer>> byOwner = new TreeMap<>();
    for (int shard : missing) {
      int owner = client.router().ownerOf(shard);
      if (owner != 0) {
        byOwner.computeIfAbsent(owner, ignored -> new ArrayList<>()).add(shard);
      }
    }
    asked.clear();
    underWay = byOwner.size();
    ScanRequest.Builder scan = scan();
    if (request.isForKeys()) {
      scan.setValueBytes(0);
    } else if (underWay > 1 && !wantsAllValues) {
      scan.setValueBytes(ScanRows.BYTES_MAX / underWay);
    }
    byOwner.values().forEach(shards -> ask(scan, shards));
    if (byOwner.isEmpty()) {
      client.watch().refresh();
      later(this::askOwners);
    }
  }

  private ScanRequest.Builder scan() {
    ScanRequest.Builder scan = request.scan().toBuilder().clearValueBytes();
    rows.end().ifPresent(end -> scan.setTo(end.concat(ZERO)));
    return scan;
  }

  private void ask(ScanRequest.Builder scan, List<Integer> shards) {
    if (isOver) {
      return;
    }
    Operation.Builder operation = Operation.newBuilder().setScan(scan.clone().addAllShards(shards));
    PendingCall call =
        new PendingCall(
            operation,
            false,
            shards.get(0) * (KeySlot.SLOTS / shardCount()),
            request.deadlineNanos(),
            new Part());
    asked.add(call);
    client.calls().submit(call);
  }

  private int shardCount() {
    return client.router().map().orElseThrow().shardCount();
  }

  private void take(ScanResponse response) {
    Check.that(underWay > 0, "an answer too many");
    rows.add(response);
    if (!response.getMore() || response.getRowsCount() > 0) {
      response.getCoveredList().forEach(missing::remove);
    }
    if (--underWay > 0) {
      return;
    }
    if (missing.isEmpty()) {
      merged();
    } else {
      client.watch().refresh();
      later(this::askOwners);
    }
  }

  private void merged() {
    List<ByteString> keys = request.isForKeys() ? List.of() : rows.endWithValues();
    if (!keys.isEmpty()) {
      wantsAllValues = true;
      keys.forEach(key -> missing.add(KeySlot.shard(key, shardCount())));
      rows.remove(key -> missing.contains(KeySlot.shard(key, shardCount())));
      askOwners();
    } else if (rows.isEmpty() && rows.end().isPresent()) {
      start(); // The page's rows were deleted before their values were read.
    } else {
      finish();
    }
  }

  private void finish() {
    isOver = true;
    onOver.accept(this);
    onRows.accept(rows);
  }

  private void later(Runnable step) {
    long left = request.deadlineNanos() - client.seams().loop().nanoTime();
    if (left <= 0) {
      String cause =
          client.router().map().isEmpty()
              ? client.watch().cause()
              : "no group serves shard " + missing.first();
      fail(
          new FlotillaException(FlotillaException.Code.UNAVAILABLE, "deadline exceeded: " + cause));
    } else {
      long pause = Math.min(left, backoff.nanosAfter(retries++));
      client.seams().loop().schedule(pause, () -> unlessOver(step));
    }
  }

  private void unlessOver(Runnable step) {
    if (!isOver) {
      step.run();
    }
  }

  /** The answer of one owner. */
  private final class Part implements PendingCall.Completion {
    @Override
    public void answered(Outcome outcome) {
      if (!isOver) {
        take(outcome.getScan());
      }
    }

    @Override
    public void failed(FlotillaException failure) {
      fail(failure);
    }
  }
}
