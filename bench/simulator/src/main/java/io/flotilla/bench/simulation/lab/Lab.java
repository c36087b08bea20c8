package io.flotilla.bench.simulation.lab;

import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/** All lab scenarios, in teaching order. */
public final class Lab {
  private static final List<LabScenario> SCENARIOS =
      List.of(
          seeded(
              "election",
              "three new servers elect a leader, message by message",
              new Election()::play),
          seeded(
              "put",
              "one write is committed after one round trip to a majority",
              new OnePut()::play),
          seeded(
              "spof",
              "one server that decides is a single point of failure; three are not",
              new Spof()::play),
          new LabScenario(
              "split-brain",
              "two naive copies of a lock both say yes, or both wait; three decide once",
              new SplitBrain()::play),
          seeded(
              "split-vote",
              "equal timeouts split the vote for ever; random ones end it in a round or two",
              new SplitVote()::play),
          seeded(
              "logs-a",
              "S1: 3 | S2: 3 3 | S3: 3 3 can happen: one lost packet, which is repaired",
              new LogsA()::play),
          seeded(
              "logs-b",
              "S1: 3 | S2: 3 3 4 | S3: 3 3 5 can happen: 11 stays, 12 may go either way",
              new LogsB()::play),
          seeded(
              "figure-8",
              "an old entry on a majority can still be lost, so counting never commits it",
              new Figure8()::play),
          seeded(
              "minority-leader",
              "a leader cut off with a minority commits nothing and is rejected later",
              new MinorityLeader()::play),
          seeded(
              "duplicate",
              "a command whose response was lost is in the log twice and is applied once",
              new Duplicate()::play),
          seeded(
              "timeouts",
              "short timeouts cause needless elections, long ones outages, equal ones ties",
              new Timeouts()::play),
          seeded(
              "move",
              "a shard moves while a client writes to it, and no write is lost",
              new ShardMove()::play),
          seeded(
              "stale-map",
              "a client with an old map is redirected, and never reads an old value",
              new StaleMap()::play),
          seeded(
              "move-retry",
              "a write that is retried across a shard move is applied once",
              new MoveRetry()::play),
          seeded(
              "controller-crash",
              "the controller crashes during a move, and its next leader finishes the move",
              new ControllerCrash()::play),
          seeded(
              "two-phase",
              "a client dies in a two-phase commit, and both groups still agree",
              new TwoPhase()::play));

  private Lab() {}

  /** Every scenario. */
  public static List<LabScenario> scenarios() {
    return SCENARIOS;
  }

  /** The scenario of this name, if there is one. */
  public static Optional<LabScenario> find(String name) {
    return SCENARIOS.stream().filter(scenario -> scenario.name().equals(name)).findFirst();
  }

  /** A scenario whose only option is the seed. */
  private static LabScenario seeded(String name, String claim, ObjLongConsumer<Story> script) {
    return new LabScenario(name, claim, (story, options) -> script.accept(story, options.seed()));
  }
}
