package io.flotilla.bench.simulation.cluster;

import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.mirror.Mirror;
import io.flotilla.copies.mirror.MirrorListener;
import io.flotilla.copies.mirror.MirrorSetting;
import io.flotilla.copies.mirror.Promotion;
import io.flotilla.sim.SimNode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A standby beside a simulated cluster, and the processes that mirror to it and promote it. */
public final class SimStandby {
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  private final SimCluster primary;
  private final SimCluster standby;
  private int processes;

  /**
   * A command on a machine of its own.
   *
   * @param end never completes once the process is killed
   */
  public record Job<T>(SimNode machine, CompletableFuture<T> end) {
    public void kill() {
      if (machine.isAlive()) {
        machine.crash(false);
      }
    }

    public boolean isRunning() {
      return machine.isAlive() && !end.isDone();
    }
  }

  /** Returns when the standby is at the newest feature level. */
  public SimStandby(SimCluster primary, ClusterConfig config) {
    this(primary, config, "standby-");
  }

  /** The names of the standby's machines begin with {@code site}. */
  public SimStandby(SimCluster primary, ClusterConfig config, String site) {
    this.primary = primary;
    this.standby = new SimCluster(primary.simulation(), config, site);
    standby.bootstrap();
    standby.awaitLatestLevel();
  }

  public SimCluster cluster() {
    return standby;
  }

  /** Starts {@code flotilla mirror}. */
  public Job<Void> mirror(Duration interval, MirrorListener listener) {
    return mirror(primary, interval, listener);
  }

  /** Starts a mirror from any cluster. */
  public Job<Void> mirror(SimCluster from, Duration interval, MirrorListener listener) {
    SimNode machine = primary.simulation().node("mirror" + ++processes);
    FlotillaClient source = from.client(machine.name(), DEADLINE);
    FlotillaClient target = standby.client(machine.name(), DEADLINE);
    MirrorSetting setting =
        new MirrorSetting(
            source, target, machine.loop("mirror"), primary::trueMillis, interval, false, listener);
    return started(machine, new Mirror(setting).run());
  }

  /** Starts {@code flotilla ctl promote}. */
  public Job<Optional<Promotion.Reached>> promote(boolean force) {
    SimNode machine = primary.simulation().node("promoter" + ++processes);
    FlotillaClient client = standby.client(machine.name(), DEADLINE);
    return started(
        machine, new Promotion(client, machine.loop("mirror"), primary::trueMillis, force).run());
  }

  private <T> Job<T> started(SimNode machine, CompletableFuture<T> end) {
    Job<T> process = new Job<>(machine, end);
    var unused =
        end.whenComplete(
            (result, failure) -> primary.simulation().at(0, "a command exits", process::kill));
    return process;
  }
}
