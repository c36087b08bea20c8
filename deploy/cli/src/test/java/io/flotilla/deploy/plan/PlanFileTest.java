package io.flotilla.deploy.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Budget;
import io.flotilla.sim.plan.Plan;
import io.flotilla.sim.plan.Step;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A plan is read and checked as a whole, without a cluster. */
final class PlanFileTest {
  private static final String PLAN =
      """
      name: grow-and-shrink
      cluster: {nodes: 3, replicas: 3}
      load: {clients: 8}
      budget: {max-pause: 5s, max-failed: 0}
      steps:
        - add-nodes: 2
        - kill: 1
        - run: |
            code=0
            exit $code
          timeout: 2s
        - start: 1
        - drain: [4, 5]
      """;

  @Test
  void stepsKeepTheirOrderAndTheirPlace() throws IOException {
    Plan plan = read(PLAN);

    assertThat(plan.clients()).isEqualTo(8);
    assertThat(plan.budget().maxPause()).contains(Duration.ofSeconds(5));
    assertThat(plan.steps())
        .hasSize(5)
        .containsSubsequence(
            new Step(
                "p.yaml:8",
                "run: code=0 ...",
                new Action.Run(List.of("code=0\nexit $code")),
                Duration.ofSeconds(2)),
            new Step(
                "p.yaml:13", "drain: 4, 5", new Action.Drain(List.of(4, 5)), Step.DEFAULT_LIMIT));
  }

  @Test
  void fileFromWindowsIsTheSamePlan() throws IOException {
    assertThat(read("\ufeff" + PLAN.replace("\n", "\r\n"))).isEqualTo(read(PLAN));
  }

  @Test
  void planWithoutBudgetAllowsNoFailedCall() throws IOException {
    assertThat(read("steps: [wait: 1s]").budget().maxFailed()).contains(0L);
    assertThat(read("budget: {max-p99: 1s}\nsteps: [wait: 1s]").budget().maxFailed()).contains(0L);
    assertThat(BuiltInPlans.read("rolling-restart", 1).budget()).isEqualTo(Budget.NONE);
  }

  @Test
  void builtInPlansPassTheCheck() throws IOException {
    for (String name : BuiltInPlans.NAMES) {
      assertThat(read(BuiltInPlans.text(name, 1.5)).name()).isEqualTo(name);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          drain:          | drian:                | 13: unknown step 'drian'; did you mean 'drain'?
          kill:           | explode:              | 7: unknown step 'explode'; the steps are kill,
          max-pause       | max_pause             | 4: unknown key 'max_pause'; did you mean 'max-pause'?
          "  - kill"      | "\t- kill"            | 7: found a tab
          kill: 1         | kill 1                | 7: a step has a colon
          kill: 1         | kill:                 | 7: 'kill' needs a value
          kill: 1         | kill: db1             | 7: 'kill' takes a node's id
          kill: 1         | kill: [1, 1]          | 7: 'kill' names node 1 twice
          kill: 1         | {kill: 1, wait: 1s}   | 7: 'kill' and 'wait' are two steps
          kill: 1         | wait: 3               | 7: 'wait' must be a time
          kill: 1         | heal                  | 7: there is no partition to heal
          kill: 1         | leave: 9              | 7: there is no group 9
          kill: 1         | replicas: 7           | 7: 7 replicas need as many nodes
          kill: 1         | run: ./missing.sh now | 7: 'run' names ./missing.sh, which is no
          kill: 1         | freeze: 1             | 12: cannot start node 1, because it is frozen
          [4, 5]          | [4, 6]                | 13: there is no node 6
          grow-and-shrink | ../up                 | 1: 'name' names a folder
          replicas: 3     | replicas: 4           | 2: 'replicas' must be at most
          kill: 1 | move: {shard: 64, group: 1}            | 7: there is no shard 64
          kill: 1 | join: {group: 1, nodes: [1, 2, 3]}     | 7: group 1 exists already
          kill: 1 | set: {raft.electon: 1s-2s}             | 7: unknown key 'raft.electon'; did you mean
          kill: 1 | set: {raft.election: 1s}               | 7: 'raft.election' must be a range
          kill: 1 | set: {node.id: 9}                      | 7: 'node.id' depends on each node
          kill: 1 | set: {raft.heartbeat: 1s, raft.election: 3s-6s} | 7: a node with this timing
          kill: 1 | {repeat: 1m, steps: [kill: 1]}         | 7: cannot kill node 1, because it is down
          kill: 1 | {repeat: 1m, steps: [add-nodes: 1]}    | 7: a repeat that adds nodes needs a count
          kill: 1 | {repeat: 999999999, steps: [wait: 1s]} | 7: the plan has over 100000 steps
          """)
  void mistakeIsNamedWithItsLine(String right, String wrong, String message) {
    assertThatThrownBy(() -> read(PLAN.replace(right, wrong)))
        .isInstanceOf(CommandFailure.class)
        .hasMessageStartingWith("p.yaml:" + message);
  }

  private static Plan read(String text) throws IOException {
    Plan plan = PlanFile.read("p.yaml", new ByteArrayInputStream(text.getBytes(UTF_8)));
    PlanState.check(plan);
    return plan;
  }
}
