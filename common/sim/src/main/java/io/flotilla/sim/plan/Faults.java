package io.flotilla.sim.plan;

import io.flotilla.sim.plan.Action.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;

/**
 * The faults that the plan has caused on purpose, and has not ended. They excuse what the cluster
 * reports, and say what to undo. One thread at a time.
 *
 * <p>Steps name a process by its first node. The questions take any node.
 */
public final class Faults {
  private final IntUnaryOperator processOf;
  private final NavigableSet<Integer> down = new TreeSet<>();
  private final NavigableSet<Integer> frozen = new TreeSet<>();
  private final List<List<Integer>> partitions = new ArrayList<>();

  public Faults(IntUnaryOperator processOf) {
    this.processOf = processOf;
  }

  /** Call it before the command, which may act even if it fails. */
  public void begin(Verb verb, List<Integer> nodes) {
    switch (verb) {
      case KILL, STOP, RESTART -> down.addAll(nodes);
      case FREEZE -> frozen.addAll(nodes);
      case PARTITION -> partitions.add(nodes);
      case START, THAW -> {}
    }
  }

  /** The command has succeeded. */
  public void done(Verb verb, List<Integer> nodes) {
    switch (verb) {
      case START, RESTART, THAW -> nodes.forEach(this::runs);
      case KILL -> frozen.removeAll(nodes);
      case STOP, FREEZE, PARTITION -> {}
    }
  }

  /** The node is neither down nor frozen, whoever has brought it back. */
  public void runs(int node) {
    down.remove(processOf.applyAsInt(node));
    frozen.remove(processOf.applyAsInt(node));
  }

  public void healed() {
    partitions.clear();
  }

  public List<Integer> down() {
    return List.copyOf(down);
  }

  public List<Integer> frozen() {
    return List.copyOf(frozen);
  }

  /** One side of each partition. */
  public List<List<Integer>> partitions() {
    return List.copyOf(partitions);
  }

  public List<Integer> cutOff() {
    return partitions.stream().flatMap(List::stream).distinct().sorted().toList();
  }

  public boolean isEmpty() {
    return down.isEmpty() && frozen.isEmpty() && partitions.isEmpty();
  }

  /** Whether the node is down or frozen. */
  public boolean isStopped(int node) {
    int process = processOf.applyAsInt(node);
    return down.contains(process) || frozen.contains(process);
  }

  /** A user's partition may also cut the node off from the drill. */
  public boolean excusesSilence(int node) {
    return isStopped(node) || cutOff().contains(processOf.applyAsInt(node));
  }

  public boolean separates(int node, int other) {
    int one = processOf.applyAsInt(node);
    int two = processOf.applyAsInt(other);
    return partitions.stream().anyMatch(side -> side.contains(one) != side.contains(two));
  }
}
