package io.flotilla.bench.drill;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.drill.history.Backlog;
import io.flotilla.bench.drill.history.LoadExtras;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.bench.drill.history.Request;
import io.flotilla.client.FlotillaClient;
import io.flotilla.sim.plan.Plan;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The load that a drill asks for: its keys, its transactions and its rate. Every key begins with
 * the drill's prefix. One thread; blocks.
 */
final class DrillLoad implements Closeable {
  private static final int KEYS_MAX = 4_000;

  /** Large values get fewer keys, so that a drill does not fill a user's disks. */
  private static final int DATA_BYTES_MAX = 64 << 20;

  private static final int IN_FLIGHT_MAX = 128;
  private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

  /** The timeout of a request that must succeed even on a very busy machine. */
  private static final Duration LOAD_MAX = Duration.ofMinutes(2);

  /** How long a fixed rate may take to work off the backlog of the last step. */
  private static final long CATCH_UP_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

  /** A backlog that has not shrunk for this long is not waited for. */
  private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** A load that was never later than this has simply kept its rate. */
  private static final long LATE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private static final long POLL_MILLIS = 100;

  /** A rate was kept if the drill has ended with no more than this share unsent. */
  private static final double MISSED_SHARE_MAX = 0.01;

  private final FlotillaClient client;
  private final Plan.Load shape;
  private final String prefix;
  private final Optional<Banks> banks;
  private final RecordedLoad recorded;

  /** Stores nothing yet. */
  DrillLoad(
      FlotillaClient client,
      Plan.Load shape,
      RecordedLoad.Habits habits,
      int shards,
      Request.Watcher watcher,
      Path history)
      throws IOException {
    this.client = client;
    this.shape = shape;
    this.prefix = habits.hot();
    this.banks = shape.transactions() ? Optional.of(new Banks(prefix)) : Optional.empty();
    LoadExtras extras =
        new LoadExtras(
            shape.rate(),
            shape.valueBytes(),
            banks.map(accounts -> (isRead, random) -> accounts.start(client, isRead, random)),
            watcher);
    this.recorded = new RecordedLoad(client, keys(shards), habits, extras, history);
  }

  RecordedLoad recorded() {
    return recorded;
  }

  String prefix() {
    return prefix;
  }

  /** Uses the client of the load, so that its time to connect and log in is no pause. */
  void storeKeys() {
    FlotillaClient patient = client.withDeadline(LOAD_MAX);
    ArrayDeque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
    for (Map.Entry<String, ByteString> row : recorded.initialRows().entrySet()) {
      while (inFlight.size() >= fitting(IN_FLIGHT_MAX, IN_FLIGHT_BYTES_MAX)) {
        inFlight.remove().join();
      }
      inFlight.add(patient.put(ByteString.copyFromUtf8(row.getKey()), row.getValue()));
    }
    inFlight.forEach(CompletableFuture::join);
  }

  void start(DrillContext context) {
    banks.ifPresent(accounts -> Transfers.openAccounts(context, client, accounts));
    recorded.start(shape.clients());
  }

  /** Ends the load, reads every key again, and checks the transactions. */
  void finish(DrillContext context) {
    catchUp(context);
    recorded.finish();
    if (banks.isPresent()) {
      // A plan may end with a full disk, so the check writes only if it must.
      if (banks.get().hasUnknown()) {
        Transfers.fence(context, client, banks.get());
      }
      Transfers.checkAccounts(context, client, banks.get());
      if (!banks.get().hasTransferred()) {
        context.doubt("no transaction has committed");
      }
    }
  }

  private void catchUp(DrillContext context) {
    Backlog first = recorded.backlog();
    Backlog least = first;
    Backlog now = first;
    while (!isKept(now)
        && now.nowNanos() - least.nowNanos() < STALL_NANOS_MAX
        && now.nowNanos() - first.nowNanos() < CATCH_UP_NANOS_MAX) {
      context.holdFully(POLL_MILLIS);
      now = recorded.backlog();
      least = now.size() < least.size() ? now : least;
    }
  }

  /** A drill that has rehearsed a lighter load than its plan asks for proves nothing. */
  void reportRate(DrillContext context) {
    if (shape.rate().isEmpty()) {
      return;
    }
    Backlog end = recorded.backlog();
    int rate = shape.rate().getAsInt();
    if (end.latestNanos() <= LATE_NANOS_MAX && isKept(end)) {
      context.note(String.format(Locale.ROOT, "the load has kept its rate of %,d ops/s", rate));
    } else if (isKept(end)) {
      context.note(
          String.format(
              Locale.ROOT,
              "the load fell up to %.1f s behind its rate of %,d ops/s, and has caught up",
              end.latestNanos() / 1e9,
              rate));
    } else {
      context.doubt(
          String.format(
              Locale.ROOT,
              "the load has not kept its rate of %,d ops/s: %,d of %,d requests were never sent;"
                  + " the cluster is too slow for it, or it needs more than %d clients",
              rate,
              end.size(),
              end.size() + end.sent(),
              shape.clients()));
    }
  }

  @Override
  public void close() throws IOException {
    recorded.close();
  }

  private static boolean isKept(Backlog backlog) {
    // At a low rate, a single request is more than that share.
    return backlog.size() <= 1 + MISSED_SHARE_MAX * (backlog.size() + backlog.sent());
  }

  /** Every shard gets a key, because nobody would see the pause of a shard without one. */
  private SortedMap<String, String> keys(int shards) {
    int count = fitting(KEYS_MAX, DATA_BYTES_MAX);
    SortedMap<String, String> keys = new TreeMap<>();
    Set<Integer> reached = new TreeSet<>();
    for (int i = 0; i < count || reached.size() < shards; i++) {
      String key = String.format(Locale.ROOT, "%skey-%05d", prefix, i);
      if (reached.add(KeySlot.shard(ByteString.copyFromUtf8(key), shards)) || i < count) {
        keys.put(key, "first." + i);
      }
    }
    return keys;
  }

  private int fitting(int valuesMax, int bytesMax) {
    return Math.min(valuesMax, bytesMax / shape.valueBytes().orElse(1));
  }
}
