package io.flotilla.bench.simulation.lab;

import java.util.List;
import java.util.Optional;

/** All lab scenarios, in teaching order. */
public final class Lab {
  private static final List<LabScenario> SCENARIOS =
      List.of(
          new Election(),
          new OnePut(),
          new Spof(),
          new SplitBrain(),
          new SplitVote(),
          new LogsA(),
          new LogsB(),
          new Figure8(),
          new MinorityLeader(),
          new Duplicate(),
          new Timeouts(),
          new ShardMove(),
          new StaleMap(),
          new MoveRetry(),
          new ControllerCrash(),
          new TwoPhase());

  private Lab() {}

  /** Every scenario. */
  public static List<LabScenario> scenarios() {
    return SCENARIOS;
  }

  /** The scenario of this name, if there is one. */
  public static Optional<LabScenario> find(String name) {
    return SCENARIOS.stream().filter(scenario -> scenario.name().equals(name)).findFirst();
  }
}
