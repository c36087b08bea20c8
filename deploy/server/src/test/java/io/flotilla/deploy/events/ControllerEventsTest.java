package io.flotilla.deploy.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.MoveStats;
import io.flotilla.shardctrler.state.CommandCodec;
import io.flotilla.shardctrler.state.ControllerMachine;
import io.flotilla.shardctrler.state.Move;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Events from the real controller's state. Group 1 starts on node 1 with the only shard. */
final class ControllerEventsTest {
  private final List<String> lines = new ArrayList<>();
  private final ControllerEvents events =
      new ControllerEvents(
          new EventLog(() -> Instant.EPOCH, List.of(), line -> lines.add(line.split(" ", 2)[1])));
  private final ControllerMachine machine = new ControllerMachine("test", 1, FeatureLevel.LATEST);

  @BeforeEach
  void bootstrap() {
    apply(register(1), register(2), join(1));
    moveTheShard();
    assertThat(sample()).isEmpty();
  }

  @Test
  void aGroupThatHandsOverItsShardsBetweenTwoSamplesHasLeft() {
    apply(join(2), new CtrlCommand.Leave(List.of(1), false, false));
    moveTheShard();

    assertThat(sample())
        .containsExactly(
            "INFO group group 2 has joined on nodes [2]",
            "INFO move move 2 of shard 0 from group 1 to group 2 is done: 0 bytes, paused for 0 ms",
            "INFO group group 1 has left");
    assertThat(sample()).isEmpty();
  }

  @Test
  void onlyTheFirstSampleAndAChangeOfGroupsAreUrgent() {
    apply(register(3));
    assertThat(events.isUrgent(machine.state())).isFalse();
    apply(join(2));
    assertThat(events.isUrgent(machine.state())).isTrue();
    sample();
    assertThat(events.isUrgent(machine.state())).isFalse();
    events.reset();
    assertThat(events.isUrgent(machine.state())).isTrue();
  }

  @Test
  void aGroupThatDisappearsWithItsShardsWasGivenUp() {
    apply(
        join(2),
        new CtrlCommand.Leave(List.of(1), false, false),
        new CtrlCommand.StartMoves(List.of(0)));
    assertThat(sample())
        .contains("INFO move move 2 of shard 0 from group 1 to group 2 has started");
    apply(new CtrlCommand.Abandon(1, "lost"));

    assertThat(sample())
        .contains("WARN group group 1 was given up with 1 shard")
        .anyMatch(line -> line.contains("was aborted"));
  }

  @Test
  void nodesDrainsAndReplacementsAreLogged() {
    apply(register(3), new CtrlCommand.Replace(1, 1, 3), new CtrlCommand.Drain(2, true));
    assertThat(sample())
        .containsExactly(
            "INFO node node 3 has registered at n3:1 and n3:2",
            "INFO drain node 2 is being drained",
            "INFO members replacing node 1 by node 3 in group 1 has started");

    var replacement = machine.state().replacements().live().get(1);
    apply(new CtrlCommand.Settle(replacement.id(), List.of(replacement.coming())));
    assertThat(sample())
        .containsExactly("INFO members replacing node 1 by node 3 in group 1 is done");
  }

  @Test
  void aChangedZoneIsLogged() {
    apply(register(1, "east"));
    assertThat(sample()).containsExactly("INFO node node 1 is in zone east");
    apply(register(1, "west"));
    assertThat(sample()).containsExactly("INFO node node 1 is in zone west, and was in east");
    apply(register(1));
    assertThat(sample()).containsExactly("INFO node node 1 has no zone, and was in west");
  }

  private void moveTheShard() {
    apply(new CtrlCommand.StartMoves(List.of(0)));
    Move move = machine.state().moveOf(0).orElseThrow();
    apply(
        new CtrlCommand.CommitMoves(
            List.of(new CtrlCommand.Ready(move.id(), move.toIncarnation(), MoveStats.NONE))),
        new CtrlCommand.Acknowledge(
            List.of(
                new CtrlCommand.Ack(move.id(), false, move.fromIncarnation(), MoveStats.NONE),
                new CtrlCommand.Ack(move.id(), true, move.toIncarnation(), MoveStats.NONE))));
  }

  private static CtrlCommand register(int node) {
    return register(node, "");
  }

  private static CtrlCommand register(int node, String zone) {
    return new CtrlCommand.Register(
        new NodeAddress(node, node, "n" + node + ":1", "n" + node + ":2"),
        zone,
        true,
        FeatureLevel.LATEST,
        "",
        0);
  }

  private static CtrlCommand join(int gid) {
    return new CtrlCommand.Join(List.of(new CtrlCommand.NewGroup(gid, List.of(gid))), false);
  }

  private void apply(CtrlCommand... commands) {
    Stream.of(commands).map(CommandCodec::encode).forEach(machine::apply);
  }

  private List<String> sample() {
    lines.clear();
    events.sample(machine.state());
    return lines;
  }
}
