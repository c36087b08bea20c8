package io.flotilla.deploy.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.tls.Tls;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.playground.Ports;
import io.flotilla.deploy.playground.SingleNode;
import io.flotilla.internal.v1.BackupTakenRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans as a user runs them. */
final class PlanDrillTest {
  @TempDir Path temp;

  @Test
  void mistakeInTheLastStepStartsNothing() throws IOException {
    play("steps:\n- run: touch $OUT/ran\n- kill: 4").refused("change.yaml:3: there is no node 4");

    assertThat(temp.toFile().list()).containsExactly("change.yaml");
  }

  @Test
  void onlyBuiltInPlansArePrinted() {
    assertThat(
            CommandResult.run("drill", "rolling-restart", "--print-plan", "--seconds=90")
                .succeeded()
                .out())
        .contains("repeat: 90s");
    CommandResult.run("drill", "backup", "--print-plan")
        .refused("not a built-in plan", "scale-out");
    CommandResult.run("drill", "scaleout").refused("did you mean 'scale-out'?");
    CommandResult.run("drill", "plan").refused("needs a FILE");
  }

  @Test
  @Tag("process")
  void grownClusterFailsWhenItsLastStepLeavesNoMajority() throws IOException {
    CommandResult result =
        play(
            """
            cluster: {nodes: 1, groups: 2, shards: 4}
            load: {clients: 4}
            budget: {}
            steps:
              - set: {log.slow-operation: 1000ms}
              - add-nodes: 2
              - replicas: 3
              - partition: 3
              - partition: 2
            """,
            "--base-port=" + Ports.base(3));

    assertThat(result.out())
        .as(result.err())
        .contains("at the end, the controller has no majority", "lost 0, duplicated 0");
    assertThat(result.exit()).isEqualTo(1);
  }

  @Test
  @Tag("process")
  void shortLossOfAMajorityFailsInBothWorldsThoughNoCallFails() throws IOException {
    String plan =
        """
        cluster: {nodes: 1, groups: 1, shards: 4}
        load: {clients: 2}
        steps: [{freeze: 1}, {wait: 1s}, {thaw: 1}]
        """;

    for (String world : List.of("--base-port=" + Ports.base(1), "--simulate=0")) {
      CommandResult result = play(plan, world);
      assertThat(result.out()).as(result.err()).contains("leaves a group without a majority");
      assertThat(result.exit()).isEqualTo(1);
    }
    assertThat(play(plan, "--simulate=0", "--max-pause=5s").exit()).isOne();
    play(plan, "--simulate=0", "--max-pause=5s", "--no-strict").succeeded();
  }

  @Test
  @Tag("process")
  void hangingCommandEndsWithItsChildAndFailsThePlan() throws IOException {
    CommandResult result =
        playOnSecuredNode(
            """
            load: {clients: 2}
            steps:
              - join: {group: 3, nodes: 1}
              - move: {shard: 0, group: 3}
              - leave: 3
              - repeat: 2
                steps:
                  - run: test -f "$FLOTILLA_KEY" && echo "$FLOTILLA_ENDPOINTS" >>$OUT/rounds
              - run: sleep 600 & echo $! >$OUT/child; wait
                timeout: 2s
              - run: touch $OUT/later
            """);

    assertThat(result.out()).as(result.err()).contains("change.yaml:9: it did not end within 2s");
    assertThat(result.exit()).isEqualTo(1);
    assertThat(temp.resolve("rounds")).content().hasLineCount(2).startsWith("127.0.0.1:");
    assertThat(temp.resolve("later")).doesNotExist();
    assertThat(result.out()).contains("change.yaml:11: 'run: touch $OUT/later' was skipped");
    long child = Long.parseLong(Files.readString(temp.resolve("child")).strip());
    assertThat(ProcessHandle.of(child).flatMap(process -> process.info().command())).isEmpty();
  }

  @Test
  @Tag("process")
  void commandThatChangesNothingFailsItsStep() throws IOException {
    CommandResult result =
        playOnSecuredNode(
            """
            load: {clients: 2}
            commands:
              set: echo "$DRILL_NODE on $DRILL_HOST gets $DRILL_SETTING=$DRILL_VALUE"
              restart: "true"
              partition: "true"
            budget: {abort: false}
            steps:
              - partition: 1
              - set: {log.slow-operation: 1s}
                timeout: 5s
            """);

    assertThat(result.out())
        .as(result.err())
        .contains(
            "'partition: 1' could not be checked for node 1",
            "node 1 has not restarted",
            "leaves node 1 cut off");
    assertThat(result.exit()).isEqualTo(1);
    assertThat(temp.resolve("reports/change/junit.xml"))
        .content()
        .contains("1 on 127.0.0.1 gets log.slow-operation=1s");
  }

  @Test
  @Tag("process")
  void findingFromBeforeTheDrillIsNamedAndDoesNotFailIt() throws IOException {
    try (SingleNode node = new SingleNode(temp.resolve("given"));
        GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, Tls.NONE)) {
      long yesterday = Instant.now().minus(Duration.ofDays(1)).toEpochMilli();
      BackupTakenRequest backup = BackupTakenRequest.newBuilder().setBackupCutMs(yesterday).build();
      new MonitorClient(rpc, Duration.ofMinutes(1)).backupTaken(node.endpoint(), backup).join();
      while (node.run("ctl", "health").exit() == 0) {
        Await.pause(100);
      }

      CommandResult result =
          play(
              "{load: {clients: 2}, budget: {}, steps: [{wait: 1ms}]}",
              "--endpoints=" + node.endpoint());

      assertThat(result.succeeded().out())
          .contains("before the drill: the last backup is 24 h old")
          .doesNotContain("at the end");
    }
  }

  @Test
  void findingThatOnlyAgesDuringTheDrillIsNotNew() {
    List<String> before = List.of("the archive is 119 min behind", "the disk of node 1 is slow");
    List<String> after = List.of("the archive is 2 h behind", "the disk of node 2 is slow");

    assertThat(ClusterWatch.newProblems(before, after)).containsExactly(after.get(1));
  }

  @Test
  void strictDrillDoesNotStartWithAWarning() throws IOException {
    String plan = "{budget: {max-p99: 1s}, steps: [run: touch $OUT/ran]}";

    play(plan, "--check", "--no-strict").succeeded();
    assertThat(play(plan, "--check", "--strict").exit()).isOne();
    CommandResult result = play(plan, "--base-port=1");

    assertThat(result.err())
        .contains("max-p99 can miss", "only --no-strict allows; nothing was run");
    assertThat(result.exit()).isOne();
    assertThat(temp.resolve("ran")).doesNotExist();
  }

  @Test
  @Tag("process")
  void clusterThatIsLeftWorseFailsAStrictDrillAndFinallyIsToldTheOutcome() throws Exception {
    String plan =
        "load: {clients: 2}\nfinally: [run: echo $DRILL_OUTCOME >>$OUT/outcomes]\nsteps:\n  - ";
    try (SingleNode node = new SingleNode(temp.resolve("given"))) {
      String given = "--endpoints=" + node.endpoint();
      node.run("ctl", "placement", "enable", "--replicas=1", "--wait").succeeded();
      play(plan + "wait: 1ms", given).succeeded();
      assertThat(play(plan + "wait: 1ms", given, "--max-pause=1ms").exit()).isOne();

      String command = "touch $OUT/asked; until [ -e $OUT/done ]; do sleep 0.1; done";
      FutureTask<CommandResult> drill =
          new FutureTask<>(() -> play(plan + "run: " + command, given));
      new Thread(drill).start();
      while (!drill.isDone() && Files.notExists(temp.resolve("asked"))) {
        Await.pause(50);
      }
      node.run("ctl", "placement", "pause");
      Files.createFile(temp.resolve("done"));

      assertThat(drill.get().out())
          .contains("warning: at the end, placement is off or paused", "only --no-strict allows");
      assertThat(drill.get().exit()).isOne();
      assertThat(temp.resolve("reports/change/junit.xml")).content().contains("--no-strict allows");
      assertThat(temp.resolve("outcomes")).hasContent("passed\nfailed\npassed");
    }
  }

  private CommandResult playOnSecuredNode(String plan) throws IOException {
    try (SingleNode node = new SingleNode(temp.resolve("given"), true)) {
      Path certs = temp.resolve("given/certs");
      return play(
          plan,
          "--endpoints=" + node.endpoint(),
          "--ca=" + certs.resolve("ca.crt"),
          "--cert=" + certs.resolve("admin.crt"),
          "--key=" + certs.resolve("admin.key"));
    }
  }

  private CommandResult play(String plan, String... options) throws IOException {
    Path file = Files.writeString(temp.resolve("change.yaml"), plan);
    List<String> words =
        new ArrayList<>(
            List.of("drill", "plan", file.toString(), "--report=" + temp.resolve("reports")));
    words.addAll(List.of(options));
    return CommandResult.run(
        Map.of("OUT", temp.toString()), new byte[0], words.toArray(String[]::new));
  }
}
