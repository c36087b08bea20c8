package io.flotilla.bench.simulation.mix;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.cluster.SimStandby;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.mirror.LostWrites;
import io.flotilla.copies.mirror.MirrorListener;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The standby of a cluster whose disks go back. It may have the only copy of undone writes. */
final class ForkMirror implements MirrorListener, LostWrites {
  private final ForkedCluster site;
  private final SimStandby commands;
  private final SimCluster standby;
  private final Map<String, Optional<String>> lost = new TreeMap<>();

  private Optional<SimStandby.Job<Void>> mirror = Optional.empty();
  private Optional<WatchToken> reached = Optional.empty();

  ForkMirror(ForkedCluster site) {
    this.site = site;
    this.commands =
        new SimStandby(site.cluster, site.cluster.config().with(1, 1), "forked-standby-");
    this.standby = commands.cluster();
    commands.useDefaultDeadline();
  }

  /** Starts the mirror unless it runs, and requires that the standby becomes equal. */
  void catchUp() {
    Optional<WatchToken> now = Optional.of(site.cut().token());
    reached = Optional.empty();
    if (mirror.isEmpty()) {
      start();
    }
    CompletableFuture<Void> end = mirror.orElseThrow().end();
    site.until("the standby has all changes", () -> end.isDone() || reached.equals(now));
    Check.that(!end.isDone(), "histories: the mirror ends: %s", end);
    site.requireRows("the standby", standby, site.rows());
  }

  void stop() {
    commands.killAll();
    mirror = Optional.empty();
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
    mirror =
        Optional.of(
            commands.mirror(
                site.cluster, standby, Duration.ofMillis(500), Optional.of(this), this));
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
