package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.copies.SimStandby;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.reserve.ClusterStanding;
import io.flotilla.copies.line.LostLine;
import io.flotilla.copies.mirror.LostWriteSink;
import io.flotilla.copies.mirror.MirrorListener;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.sim.Simulation;
import io.flotilla.v1.UserChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A switchover, a promotion, and the way back from each. The application is never restarted. */
final class FailoverEvents implements MirrorListener, LostWriteSink {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final SimSite east;
  private final SimSite west;
  private final SimStandby commands;
  private final Backups backups;
  private final Residents residents;
  private SimStandby.Job<Void> mirror;
  private final List<String> warnings = new ArrayList<>();
  private int cuts;

  /** Afterwards the standby and its backup have the residents' first round, and no mirror runs. */
  private FailoverEvents(Simulation simulation) {
    east = Event.site(simulation, Event.ONE_NODE, "");
    commands = new SimStandby(east.cluster, Event.ONE_NODE.withShards(8), "west-");
    backups = new Backups(simulation);
    commands.carryUsers();
    commands.useDefaultDeadline();
    west = new SimSite(commands.cluster(), "west-");
    startMirror(east, west);
    east.tellClientsOf(west);
    residents = new Residents(east);
    residents.workAfter(() -> {
      awaitCuts();
      backups.take(west);
      mirror.kill();
    });
  }

  static Stream<Event> all() {
    return Stream.of(
        event("switchover and back", FailoverEvents::switchOverAndBack),
        event("promotion beside a living primary", FailoverEvents::promoteBesidePrimary),
        event(
            "--replace-all from the standby's backup, and a switchover", FailoverEvents::rollBack),
        event("failover and failback", FailoverEvents::failOverAndBack));
  }

  private static Event event(String name, Consumer<FailoverEvents> script) {
    return new Event(
        name,
        simulation -> {
          FailoverEvents scene = new FailoverEvents(simulation);
          try {
            script.accept(scene);
            return scene.residents;
          } finally {
            scene.commands.killAll();
          }
        });
  }

  private void switchOverAndBack() {
    startMirror(east, west);
    switchOver(east, west);
    switchOver(west, east);
  }

  private void promoteBesidePrimary() {
    promote();
    arriveAt(west, Effect.SWITCHOVER);
    expectStanding(east, ClusterStanding.REPLACED, ClusterHealth.Status.DEGRADED);
  }

  private void failOverAndBack() {
    east.killAll();
    promote();
    arriveAt(west, Effect.FAILOVER);
    east.cluster.nodes().forEach(ClusterNode::restart);
    startMirror(west, east);
    for (String lost : List.of("brief2", "lasting2")) {
      assertThat(warnings)
          .as("the user that only the old primary has")
          .anyMatch(line -> line.contains(lost));
      east.await(
          east.admin().changeUser(UserChange.newBuilder().setName(lost).setRemove(true).build()));
    }
    residents.judge(Effect.NONE);
    switchOver(west, east);
  }

  private void rollBack() {
    startMirror(east, west);
    backups.restore(east, RestoreEvents.REPLACE_ALL);
    residents.expect(Effect.FROM_STANDBY);
    switchOver(east, west);
  }

  private void promote() {
    west.await(commands.promote(west.cluster, false, false, this).end());
  }

  private void switchOver(SimSite from, SimSite to) {
    awaitCuts();
    to.await(commands.switchOver(from.cluster, to.cluster, this).end());
    arriveAt(to, Effect.SWITCHOVER);
    expectStanding(from, ClusterStanding.IN_SERVICE, ClusterHealth.Status.OK);
  }

  private void arriveAt(SimSite primary, Effect effect) {
    residents.followTo(primary);
    residents.expect(effect);
    residents.expectHealth(ClusterHealth.Status.OK);
  }

  private void expectStanding(SimSite site, ClusterStanding standing, ClusterHealth.Status status) {
    ClusterHealth health = site.health();
    residents.check(
        Residents.HEALTH,
        () -> {
          assertThat(health.standing()).isEqualTo(standing);
          assertThat(health.status()).as("%s", health.problems()).isEqualTo(status);
        });
  }

  private void startMirror(SimSite from, SimSite to) {
    mirror = commands.mirror(from.cluster, to.cluster, INTERVAL, Optional.of(this), this);
    awaitCuts();
  }

  /** The second cut from now has all that was acknowledged. */
  private void awaitCuts() {
    int goal = cuts + 2;
    east.until("the mirror reaches two cuts", () -> cuts >= goal || mirror.end().isDone());
    if (mirror.end().isDone()) {
      east.await(mirror.end());
    }
  }

  @Override
  public void reached(Cut cut, long changes) {
    cuts++;
  }

  @Override
  public void warn(String problem) {
    warnings.add(problem);
  }

  @Override
  public String name() {
    return "lost";
  }

  @Override
  public void begin(LostLine.Header header) {}

  @Override
  public void add(LostLine.Write write) {}

  @Override
  public void finish(long writes) {}
}
