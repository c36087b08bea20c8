package io.flotilla.deploy.plan;

import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.config.Keys;
import io.flotilla.deploy.config.NodeSettings;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Action.Verb;
import io.flotilla.sim.plan.Step;
import io.flotilla.v1.PlacementResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Carries out one step as the runbook says, and returns when it has ended. */
record Operator(
    PlanState state, Machines machines, Ctl ctl, ClusterProbe cluster, UserShell shell) {
  void perform(Step step) throws IOException {
    Action action = step.action();
    if (action instanceof Action.AddNodes add) {
      add(state.nextNodes(add.count()));
    } else if (action instanceof Action.Drain drain) {
      ctl.await("drain", drain.nodes());
    } else if (action instanceof Action.Replicas replicas) {
      boolean isFewer = replicas.count() < cluster.placement().getReplicas();
      ctl.await("placement", isFewer ? "shrink" : "enable", "--replicas", replicas.count());
    } else if (action instanceof Action.Join join) {
      ctl.await("join", join.group(), join.nodes());
    } else if (action instanceof Action.Leave leave) {
      ctl.await("leave", leave.group());
    } else if (action instanceof Action.Move move) {
      ctl.await("move", move.shard(), move.group());
    } else if (action instanceof Action.Roll roll) {
      roll(roll.settings(), state.effectOf(step, roll.settings()));
    } else if (action instanceof Action.Control control) {
      control(control.verb(), control.nodes());
    } else if (action instanceof Action.Heal) {
      machines.heal(state.cutOff());
    } else if (action instanceof Action.Wait wait) {
      Await.pause(wait.time().toMillis());
    } else if (action instanceof Action.Run run) {
      for (String command : run.commands()) {
        shell.run(command, List.of(Map.of()));
      }
    }
    state.apply(step);
  }

  private void add(List<Integer> nodes) throws IOException {
    machines.add(nodes);
    nodes.forEach(cluster::awaitReady);
    PlacementResponse placement = cluster.placement();
    boolean isOn =
        placement.getEnabled() && !placement.getPaused() && placement.getPausedByCount() == 0;
    if (isOn && state.missing().isEmpty()) {
      ctl.await("placement", "--node", nodes);
    } else {
      ctl.progress()
          .accept(
              "the new nodes get no share yet, because "
                  + (isOn ? "a node is unresponsive" : "placement is off or paused"));
    }
  }

  private void control(Verb verb, List<Integer> nodes) throws IOException {
    if (verb == Verb.RESTART) {
      for (int node : nodes) {
        restart(node);
      }
      return;
    }
    machines.control(verb, nodes);
    if (verb == Verb.START) {
      nodes.forEach(cluster::awaitReady);
    }
  }

  private void roll(Map<String, String> settings, NodeSettings expected) throws IOException {
    for (int node : state.running()) {
      machines.set(node, settings);
      restart(node);
      NodeSettings found = cluster.settings(node);
      for (Keys key : Keys.values()) {
        if (settings.containsKey(key.path()) && !found.get(key).equals(expected.get(key))) {
          throw CommandFailure.of(
              Exit.NO,
              "node %d has restarted with %s %s, not %s",
              node,
              key.path(),
              found.get(key),
              expected.get(key));
        }
      }
    }
  }

  private void restart(int node) throws IOException {
    if (state.canSpareNode()) {
      // Each of its questions waits this long for a node that is down.
      ctl.await("may-stop", node, "--timeout=3s");
    }
    machines.control(Verb.RESTART, List.of(node));
    cluster.awaitReady(node);
  }
}
