package io.flotilla.bench.simulation.cluster;

import io.flotilla.base.rpc.Rpc;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.mirror.Demotion;
import io.flotilla.copies.mirror.LostWrites;
import io.flotilla.copies.mirror.Mirror;
import io.flotilla.copies.mirror.MirrorListener;
import io.flotilla.copies.mirror.MirrorSetting;
import io.flotilla.copies.mirror.Promotion;
import io.flotilla.copies.mirror.SwitchOver;
import io.flotilla.sim.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A standby beside a simulated cluster, and the processes that mirror to it and promote it. */
public final class SimStandby {
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The default of the commands, which is enough to get past two silent nodes. */
  private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(10);

  private final SimCluster primary;
  private final SimCluster standby;
  private final String site;
  private int processes;
  private boolean withUsers;
  private UnaryOperator<Rpc> wrapper = UnaryOperator.identity();
  private Duration deadline = DEADLINE;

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
    this.site = site;
    this.standby = new SimCluster(primary.simulation(), config, site);
    standby.bootstrap();
    standby.awaitLatestLevel();
  }

  public SimCluster cluster() {
    return standby;
  }

  /** Later commands carry the users over, as they do between clusters with TLS. */
  public void carryUsers() {
    withUsers = true;
  }

  /** Later commands wait as long as the real ones, and not only for one silent node. */
  public void useDefaultDeadline() {
    deadline = DEFAULT_DEADLINE;
  }

  /** Starts a command whose operations pass an interceptor. */
  public Job<?> intercepted(InterceptedRpc.Interceptor interceptor, Supplier<Job<?>> command) {
    wrapper = rpc -> new InterceptedRpc(rpc, interceptor);
    Job<?> job = command.get();
    wrapper = UnaryOperator.identity();
    return job;
  }

  /** Starts {@code flotilla mirror}. */
  public Job<Void> mirror(Duration interval, MirrorListener listener) {
    return mirror(primary, interval, listener);
  }

  /** Starts a mirror from any cluster. */
  public Job<Void> mirror(SimCluster from, Duration interval, MirrorListener listener) {
    return mirror(from, standby, interval, Optional.empty(), listener);
  }

  /** Starts a mirror between any two clusters. */
  public Job<Void> mirror(
      SimCluster from,
      SimCluster to,
      Duration interval,
      Optional<LostWrites> lostWrites,
      MirrorListener listener) {
    SimNode machine = machine("mirror");
    return started(
        machine, new Mirror(setting(machine, from, to, interval, lostWrites, listener)).run());
  }

  /** Starts {@code flotilla ctl switch-over}. */
  public Job<Void> switchOver(SimCluster from, SimCluster to, MirrorListener listener) {
    SimNode machine = machine("switcher");
    MirrorSetting setting = setting(machine, from, to, Duration.ZERO, Optional.empty(), listener);
    return started(machine, new SwitchOver(setting).run());
  }

  /** Starts {@code flotilla ctl promote --detach} at the standby. */
  public Job<Optional<Promotion.Reached>> promote(boolean force) {
    return promote(standby, force, true, new MirrorListener() {});
  }

  /** Starts {@code flotilla ctl promote} at either cluster. */
  public Job<Optional<Promotion.Reached>> promote(
      SimCluster cluster, boolean force, boolean detach, MirrorListener listener) {
    SimNode machine = machine("promoter");
    return started(machine, promotion(machine, cluster, force, detach, listener).run());
  }

  /** Starts {@code flotilla ctl promote --if-demoted}. */
  public Job<?> undoDemotion(SimCluster cluster, MirrorListener listener) {
    SimNode machine = machine("promoter");
    return started(
        machine,
        promotion(machine, cluster, /* force= */ false, /* detach= */ false, listener)
            .runIfDemoted());
  }

  private Promotion promotion(
      SimNode machine, SimCluster cluster, boolean force, boolean detach, MirrorListener listener) {
    return new Promotion(
        client(machine, cluster, cluster.addresses(), DEFAULT_DEADLINE),
        endpoints -> client(machine, cluster == standby ? primary : standby, endpoints, DEADLINE),
        machine.loop("mirror"),
        primary::trueMillis,
        force,
        detach,
        listener);
  }

  /** Starts {@code flotilla ctl demote}. */
  public Job<Void> demote(SimCluster cluster) {
    SimNode machine = machine("demoter");
    return started(machine, Demotion.run(client(machine, cluster)));
  }

  private SimNode machine(String kind) {
    return primary.simulation().node(site + kind + ++processes);
  }

  private MirrorSetting setting(
      SimNode machine,
      SimCluster from,
      SimCluster to,
      Duration interval,
      Optional<LostWrites> lostWrites,
      MirrorListener listener) {
    return new MirrorSetting(
        client(machine, from),
        client(machine, to),
        machine.loop("mirror"),
        primary::trueMillis,
        interval,
        withUsers,
        lostWrites,
        listener);
  }

  private FlotillaClient client(SimNode machine, SimCluster cluster) {
    return client(machine, cluster, cluster.addresses(), deadline);
  }

  private FlotillaClient client(
      SimNode machine, SimCluster cluster, List<String> endpoints, Duration deadline) {
    ClientConfig config =
        ClientConfig.of(endpoints)
            .withDeadline(deadline.plus(cluster.frames().fallbackTime()))
            .withoutFollowing();
    return cluster.client(machine.name(), config, wrapper);
  }

  private <T> Job<T> started(SimNode machine, CompletableFuture<T> end) {
    Job<T> process = new Job<>(machine, end);
    var unused =
        end.whenComplete(
            (result, failure) -> primary.simulation().at(0, "a command exits", process::kill));
    return process;
  }
}
