package io.flotilla.bench.drill;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.admin.GroupBackup;
import io.flotilla.v1.SetPlacementRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Fills a cluster with its own data, and gets out by deleting and by adding a node. One thread. */
final class FullDisk {
  private static final int VALUE_BYTES = 128 << 10;
  private static final int PUTS_AT_ONCE = 16;
  private static final int GETS_AT_ONCE = 64;

  /** Far more than the drill's disks hold. */
  private static final int VALUES_MAX = 8_192;

  /** Enough small keys to reach every group. */
  private static final int PROBES = 256;

  /** The log gives its space back within this time, so a refusal after it is for the data. */
  private static final long STAYS_FULL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long PAUSE_MILLIS = 500;

  /** The deadline of a call that must succeed even on a very busy machine. */
  private static final Duration CALL_MAX = Duration.ofMinutes(2);

  private final DrillContext context;
  private final FlotillaClient client;
  private final ByteString noise;
  private final TreeSet<Integer> stored = new TreeSet<>();
  private final TreeSet<Integer> absent = new TreeSet<>();
  private String refusal = "";
  private int nextKey;

  private FullDisk(DrillContext context, FlotillaClient client) {
    this.context = context;
    this.client = client;
    byte[] bytes = new byte[VALUE_BYTES];
    context.random().nextBytes(bytes);
    this.noise = ByteString.copyFrom(bytes);
  }

  static void play(DrillContext context) throws IOException {
    ClientConfig config =
        ClientConfig.of(context.site().endpoints())
            .withTls(context.site().tls())
            .withDeadline(CALL_MAX);
    try (FlotillaClient client = FlotillaClient.connect(config)) {
      new FullDisk(context, client).play();
    }
  }

  private void play() throws IOException {
    context.ask(() ->
        context.admin().setPlacement(SetPlacementRequest.newBuilder().setEnabled(true).build()));
    fill();
    int capacity = stored.size();
    getOut("deleting half of the data", this::deleteHalf);
    fill();
    if (stored.size() < capacity * 3 / 4) {
      context.problem("less than half of the deleted data's space has come back");
    }
    getOut("adding a node", () -> context.site().addNode());
    requireKeys();
    client.deleteAll(stored.stream().map(FullDisk::key).toList()).join();
    // The final comparison needs replicas that stay where they are.
    context.ask(() -> context.admin().setPlacement(SetPlacementRequest.getDefaultInstance()));
    context.until(
        "no replica is being copied",
        () -> context.ask(() -> context.admin().moves(false)).getReplacementsCount() == 0);
  }

  private interface Remedy {
    void take() throws IOException;
  }

  private void fill() {
    RecordedLoad.Fault filling = context.fault("the disks fill up");
    putUntilRefused();
    requireKeys();
    requireBackups();
    // The checkpoints of the backups may have freed some space.
    putUntilRefused();
    filling.over();
    if (stored.size() >= VALUES_MAX) {
      context.problem("the cluster took more data than its disks may hold");
    }
    context.note("full at " + (((long) stored.size() * VALUE_BYTES) >> 20) + " MiB: " + refusal);
  }

  private void putUntilRefused() {
    long storedNanos = System.nanoTime();
    while (System.nanoTime() - storedNanos < STAYS_FULL_NANOS && stored.size() < VALUES_MAX) {
      int before = stored.size();
      putSome();
      if (stored.size() > before) {
        storedNanos = System.nanoTime();
      } else {
        context.holdFully(PAUSE_MILLIS);
      }
    }
  }

  private void putSome() {
    Map<Integer, CompletableFuture<Void>> puts = new TreeMap<>();
    for (int i = 0; i < PUTS_AT_ONCE; i++) {
      int key = nextKey++;
      puts.put(key, client.put(key(key), value(key)));
    }
    puts.forEach((key, put) -> (isStored(put) ? stored : absent).add(key));
  }

  /** Any failure but NO_SPACE ends the drill. */
  private boolean isStored(CompletableFuture<Void> put) {
    try {
      put.join();
      return true;
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof FlotillaException known
          && known.code() == FlotillaException.Code.NO_SPACE) {
        refusal = String.valueOf(known.getMessage());
        return false;
      }
      throw failure;
    }
  }

  private void deleteHalf() {
    List<Integer> half = stored.stream().limit(stored.size() / 2).toList();
    client.deleteAll(half.stream().map(FullDisk::key).toList()).join();
    half.forEach(stored::remove);
    absent.addAll(half);
  }

  private void getOut(String how, Remedy remedy) throws IOException {
    RecordedLoad.Fault step = context.fault("%s", how);
    long begin = System.nanoTime();
    remedy.take();
    context.until("writes succeed after " + how, this::takesWrites);
    step.over();
    context.note(
        String.format(
            Locale.ROOT,
            "%s: writes succeed after %.0f s",
            how,
            (System.nanoTime() - begin) / 1e9));
  }

  private boolean takesWrites() {
    context.holdFully(PAUSE_MILLIS);
    List<CompletableFuture<Void>> puts = new ArrayList<>();
    for (int i = 0; i < PROBES; i++) {
      puts.add(client.put("full-disk/probe-" + i, ""));
    }
    return puts.stream().filter(this::isStored).count() == PROBES;
  }

  private void requireKeys() {
    for (List<Integer> some : Iterables.partition(stored, GETS_AT_ONCE)) {
      Map<ByteString, VersionedValue> found =
          client.getAll(some.stream().map(FullDisk::key).toList()).join();
      for (int key : some) {
        VersionedValue row = found.get(key(key));
        if (row == null || !row.value().equals(value(key))) {
          context.problem("the acknowledged value of " + key(key).toStringUtf8() + " is lost");
        }
      }
    }
    client
        .getAll(absent.stream().map(FullDisk::key).toList())
        .join()
        .keySet()
        .forEach(
            key -> context.problem(key.toStringUtf8() + " was rejected or deleted, but exists"));
  }

  private void requireBackups() {
    for (GroupMembers group : context.map().groups().values()) {
      GroupBackup backup = client.replicas().openBackup(group).join();
      client.replicas().closeBackup(backup).join();
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("full-disk/" + number);
  }

  private ByteString value(int key) {
    return key(key).concat(noise);
  }
}
