package io.flotilla.deploy.plan;

import io.flotilla.sim.plan.Action.Verb;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Controls the processes of a cluster. A node that it has started need not be ready yet. */
interface Machines {
  /** Whether the processes are the drill's children, so that it sees itself what they do. */
  boolean isOwn();

  /** Whether there is a means for the step with this word. */
  boolean can(String word);

  void control(Verb verb, List<Integer> nodes) throws IOException;

  /** Starts nodes that the cluster has never seen. */
  void add(List<Integer> nodes) throws IOException;

  /** Unlike a wait for the node's response, this may fail at once if it refuses to start. */
  void await(int node) throws IOException;

  /** Gives a node these settings from its next start on. */
  void set(int node, Map<String, String> settings) throws IOException;

  /** Connects the nodes that are cut off. */
  void heal(List<Integer> nodes) throws IOException;

  /** Prepares the cluster for the drill's final checks. */
  void finish() throws IOException;
}
