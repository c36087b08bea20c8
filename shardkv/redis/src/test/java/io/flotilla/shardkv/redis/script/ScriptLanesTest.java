package io.flotilla.shardkv.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.redis.script.ScriptLanes.Lane;
import io.flotilla.shardkv.service.call.Sender;
import io.flotilla.sim.SimNode;
import io.flotilla.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order in which a thread runs scripts. */
final class ScriptLanesTest {
  private final Simulation simulation = new Simulation(1);
  private final SimNode node = simulation.node("node");
  private final EventLoop loop = node.loop("main");
  private final ScriptLanes lanes = new ScriptLanes(node::loop);
  private final List<Integer> users = new ArrayList<>();

  @ParameterizedTest
  @EnumSource(names = {"QUICK", "SLOW"})
  void aScriptPassesThoseOfAUserWithManyConnections(Lane lane) {
    for (int connection = 0; connection < 100; connection++) {
      lanes.run(lane, new Sender(1, connection), () -> 1, loop, users::add);
    }
    lanes.run(lane, new Sender(2, 0), () -> 2, loop, users::add);
    simulation.runFor(1_000_000_000L);

    assertThat(users).hasSize(101).startsWith(1, 2);
  }
}
