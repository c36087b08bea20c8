package io.flotilla.deploy.plan;

import io.flotilla.deploy.playground.DrillGround;
import io.flotilla.sim.plan.Action.Verb;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The local processes of a drill's own cluster. */
record OwnMachines(DrillGround ground) implements Machines {
  @Override
  public boolean isOwn() {
    return true;
  }

  @Override
  public boolean can(String word) {
    return true;
  }

  @Override
  public void control(Verb verb, List<Integer> nodes) throws IOException {
    for (int node : nodes) {
      switch (verb) {
        case KILL -> ground.kill(node);
        case STOP -> ground.stop(node);
        case START -> ground.launch(node);
        case RESTART -> {
          ground.stop(node);
          ground.launch(node);
        }
        case FREEZE -> ground.freeze(node);
        case THAW -> ground.thaw(node);
        case PARTITION -> cutOff(node, nodes);
      }
    }
  }

  @Override
  public void add(List<Integer> nodes) throws IOException {
    for (int i = 0; i < nodes.size(); i++) {
      ground.launchNewNode();
    }
  }

  @Override
  public void await(int node) throws IOException {
    ground.await(node);
  }

  @Override
  public void set(int node, Map<String, String> settings) {
    ground.set(settings);
  }

  @Override
  public void heal(List<Integer> nodes) {
    ground.heal();
  }

  /** Brings every node back, because the final checks compare all replicas. */
  @Override
  public void finish() throws IOException {
    ground.revive();
  }

  /** Nodes that are added later belong to the other side. */
  private void cutOff(int node, List<Integer> side) {
    for (int other = 1; other <= PlanFile.NODES_MAX; other++) {
      if (!side.contains(other)) {
        ground.cut(node, other);
        ground.cut(other, node);
      }
    }
  }
}
