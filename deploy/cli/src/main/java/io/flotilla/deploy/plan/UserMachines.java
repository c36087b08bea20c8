package io.flotilla.deploy.plan;

import io.flotilla.sim.plan.Action.Verb;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Controls a running cluster's processes with the commands of the plan.
 *
 * <p>The variables do not begin with FLOTILLA_, because a server that a command starts would take
 * them for misspelt settings.
 */
record UserMachines(Map<String, String> commands, UserShell shell, ClusterProbe cluster)
    implements Machines {
  @Override
  public boolean isOwn() {
    return false;
  }

  @Override
  public boolean can(String word) {
    return commands.containsKey(word);
  }

  @Override
  public void control(Verb verb, List<Integer> nodes) throws IOException {
    run(verb.word(), nodes, Map.of());
  }

  @Override
  public void add(List<Integer> nodes) throws IOException {
    run(StepReader.ADD_NODES, nodes, Map.of());
  }

  @Override
  public void await(int node) {}

  @Override
  public void set(int node, Map<String, String> settings) throws IOException {
    for (Map.Entry<String, String> each : settings.entrySet()) {
      run(
          StepReader.SET,
          List.of(node),
          Map.of("DRILL_SETTING", each.getKey(), "DRILL_VALUE", each.getValue()));
    }
  }

  @Override
  public void heal(List<Integer> nodes) throws IOException {
    run(StepReader.HEAL, nodes, Map.of());
  }

  /** The cluster stays as the plan has left it. */
  @Override
  public void finish() {}

  private void run(String word, List<Integer> nodes, Map<String, String> more) throws IOException {
    List<Map<String, String>> copies = new ArrayList<>();
    for (int node : nodes) {
      Map<String, String> variables = new TreeMap<>(more);
      variables.put("DRILL_NODE", Integer.toString(node));
      cluster.host(node).ifPresent(host -> variables.put("DRILL_HOST", host));
      copies.add(variables);
    }
    shell.run(Objects.requireNonNull(commands.get(word)), copies);
  }
}
