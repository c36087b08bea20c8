package io.flotilla.sim.plan;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A change of a cluster that is rehearsed under load.
 *
 * @param name names the drill and the folder of its report
 * @param cluster the shape of the cluster, unless the user names a running one
 * @param clients how many clients read and write meanwhile
 * @param budget what the steps may cost these clients
 * @param commands the user's shell commands that control a running cluster's processes, by the word
 *     of their step
 * @param steps run one after the other
 */
public record Plan(
    String name,
    Cluster cluster,
    int clients,
    Budget budget,
    Map<String, String> commands,
    List<Step> steps) {
  public static final int DEFAULT_CLIENTS = 64;

  public Plan {
    commands = Collections.unmodifiableMap(new TreeMap<>(commands));
    steps = List.copyOf(steps);
  }

  /**
   * A cluster with automatic placement. Its nodes have the ids from 1 on, and so have its groups.
   * The first three nodes begin as the controller.
   */
  public record Cluster(int nodes, int replicas, int groups, int shards) {
    public static final Cluster DEFAULT = new Cluster(3, 3, 6, 64);
  }

  /** Every step of the file once, also those inside a repeat. */
  public List<Step> allSteps() {
    return steps.stream().flatMap(Step::withInnerSteps).toList();
  }
}
