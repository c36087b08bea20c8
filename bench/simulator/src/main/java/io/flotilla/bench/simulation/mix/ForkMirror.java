package io.flotilla.bench.simulation.mix;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.cluster.SimStandby;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.mirror.LostWrites;
import io.flotilla.copies.mirror.Mirror;
import io.flotilla.copies.mirror.MirrorListener;
import io.flotilla.copies.mirror.MirrorSetting;
import io.flotilla.sim.SimNode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The standby of a cluster whose disks go back. It may have the only copy of undone writes. */
final class ForkMirror implements MirrorListener, LostWrites {
  private final ForkedCluster site;
  private final SimCluster standby;
  private final Map<String, Optional<String>> lost = new TreeMap<>();
  private Optional<SimNode> machine = Optional.empty();
  private CompletableFuture<Void> end = new CompletableFuture<>();
  private Optional<WatchToken> reached = Optional.empty();
  private int starts;

  ForkMirror(ForkedCluster site) {
    this.site = site;
    this.standby =
        new SimStandby(site.cluster, site.cluster.config().with(1, 1), "forked-standby-").cluster();
  }

  /** Starts the mirror unless it runs, and requires that the standby becomes equal. */
  void catchUp() {
    Optional<WatchToken> now = Optional.of(site.cut().token());
    reached = Optional.empty();
    if (machine.isEmpty()) {
      start();
    }
    site.until("the standby has all changes", () -> end.isDone() || reached.equals(now));
    Check.that(!end.isDone(), "histories: the mirror ends: %s", end);
    site.requireRows("the standby", standby, site.rows());
  }

  void stop() {
    machine.ifPresent(running -> running.crash(false));
    machine = Optional.empty();
  }

  /**
   * The mirror must have saved these writes before it undid them. A delete has no value.
   *
   * @param areAll whether it must have saved no others
   */
  void requireSaved(Map<String, Optional<String>> undone, boolean areAll) {
    Check.that(
        areAll ? lost.equals(undone) : lost.entrySet().containsAll(undone.entrySet()),
        "histories: the mirror has saved %s, not %s",
        lost,
        undone);
  }

  private void start() {
    SimNode started = site.simulation.node("forked-mirror" + ++starts);
    machine = Optional.of(started);
    MirrorSetting setting =
        new MirrorSetting(
            client(site.cluster, started),
            client(standby, started),
            started.loop("mirror"),
            standby::trueMillis,
            Duration.ofMillis(500),
            /* withUsers= */ false,
            Optional.of(this),
            this);
    end = new Mirror(setting).run();
  }

  private static FlotillaClient client(SimCluster cluster, SimNode on) {
    return cluster.client(
        on.name(), ClientConfig.of(cluster.addresses()).withoutFollowing(), rpc -> rpc);
  }

  @Override
  public void reached(Cut cut, long changes) {
    reached = Optional.of(cut.token());
  }

  @Override
  public void begin() {}

  @Override
  public void add(JsonLine.Change write) {
    lost.put(write.key().toStringUtf8(), write.value().map(ByteString::toStringUtf8));
  }

  @Override
  public void finish(long writes) {}
}
