package io.flotilla.sim.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A change of a cluster that is rehearsed under load.
 *
 * @param name names the drill and the folder of its report
 * @param cluster the shape of the cluster, unless the user names a running one
 * @param load what the drill's clients do meanwhile
 * @param budget what the steps may cost these clients
 * @param preserve the user's keys with these prefixes must be the same at the end
 * @param commands the user's shell commands that control a running cluster's processes, by the word
 *     of their step
 * @param steps run one after the other
 * @param finalSteps run after the steps, however these have ended
 */
public record Plan(
    String name,
    Cluster cluster,
    Load load,
    Budget budget,
    List<String> preserve,
    Map<String, String> commands,
    List<Step> steps,
    List<Step> finalSteps) {
  public static final int DEFAULT_CLIENTS = 64;

  public Plan {
    preserve = List.copyOf(preserve);
    commands = Collections.unmodifiableMap(new TreeMap<>(commands));
    steps = List.copyOf(steps);
    finalSteps = List.copyOf(finalSteps);
  }

  /**
   * A cluster with automatic placement. Its nodes have the ids from 1 on, and so have its groups.
   * The first three nodes begin as the controller.
   *
   * @param zones the nodes take these in turn; empty for nodes without a zone
   * @param settings every node starts with these, also one that a step adds
   * @param dataBytes how much is written before the first step, not counting replicas
   */
  public record Cluster(
      int nodes,
      int replicas,
      int groups,
      int shards,
      List<String> zones,
      Map<String, String> settings,
      long dataBytes) {
    public static final Cluster DEFAULT =
        new Cluster(3, 3, 6, 64, List.of(), Collections.emptyMap(), 0);

    public Cluster {
      zones = List.copyOf(zones);
      settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /** The zone of a node, also of one that a step adds. It is empty if there are no zones. */
    public String zoneOf(int node) {
      return zones.isEmpty() ? "" : zones.get((node - 1) % zones.size());
    }

    /**
     * The nodes of each group at the start, from group 1 on. A replica goes to the zone that has
     * the fewest of its group, and there to the node with the fewest replicas.
     */
    public List<List<Integer>> firstGroups() {
      int[] held = new int[nodes + 1];
      List<List<Integer>> all = new ArrayList<>();
      while (all.size() < groups) {
        List<Integer> group = new ArrayList<>();
        while (group.size() < replicas) {
          List<String> taken = group.stream().map(this::zoneOf).toList();
          int next =
              IntStream.rangeClosed(1, nodes)
                  .boxed()
                  .filter(node -> !group.contains(node))
                  .min(
                      Comparator.comparingInt(
                              (Integer node) -> Collections.frequency(taken, zoneOf(node)))
                          .thenComparingInt(node -> held[node]))
                  .orElseThrow();
          held[next]++;
          group.add(next);
        }
        all.add(group);
      }
      return all;
    }
  }

  /**
   * The requests of a drill's clients.
   *
   * @param rate the requests per second of all clients together; without it, each client sends its
   *     next request when the last one has ended
   * @param transactions whether transactions over several shards run too
   * @param valueBytes the size of the values that are put; without it, they have a few bytes
   */
  public record Load(int clients, OptionalInt rate, boolean transactions, OptionalInt valueBytes) {
    /** So many clients in a closed loop, with small values and no transactions. */
    public static Load of(int clients) {
      return new Load(clients, OptionalInt.empty(), false, OptionalInt.empty());
    }
  }

  public int clients() {
    return load.clients();
  }

  /** Every step of the file once, also those inside a repeat and the final ones. */
  public List<Step> allSteps() {
    return Stream.concat(steps.stream(), finalSteps.stream())
        .flatMap(Step::withInnerSteps)
        .toList();
  }
}
