package io.flotilla.shardctrler.state;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The controller's replica replacements. Each group has at most one in progress. */
public final class Replacements {
  /** Ended replacements are kept for display, and to avoid nodes that failed. */
  static final int ENDED_MAX = 100;

  final TreeMap<Integer, Replacement> live = new TreeMap<>();

  /** How many replicas were added to each group, so that no replica number is reused. */
  final TreeMap<Integer, Integer> admissions = new TreeMap<>();

  final TreeSet<Integer> drained = new TreeSet<>();
  private final ArrayDeque<Replacement> ended = new ArrayDeque<>();

  /** The replacements in progress, by gid. */
  public SortedMap<Integer, Replacement> live() {
    return Collections.unmodifiableSortedMap(live);
  }

  /** The most recently ended replacements, oldest first. */
  public Collection<Replacement> ended() {
    return Collections.unmodifiableCollection(ended);
  }

  /** Nodes that shall hold no replicas. */
  public SortedSet<Integer> drained() {
    return Collections.unmodifiableSortedSet(drained);
  }

  /** The replacement in progress with {@code id}. */
  public Optional<Replacement> find(long id) {
    return live.values().stream().filter(each -> each.id() == id).findFirst();
  }

  void end(Replacement over) {
    live.remove(over.gid());
    ended.addLast(over);
    if (ended.size() > ENDED_MAX) {
      ended.removeFirst();
    }
  }

  /** Rolls back the unfinished changes that pass {@code test}, except the refills of lost disks. */
  void withdraw(Predicate<Replacement> test) {
    for (Replacement each : List.copyOf(live.values())) {
      if (!each.isGivenUp() && !each.isOfLostDisk() && test.test(each)) {
        live.put(each.gid(), each.givenUp(Replacement.WITHDRAWN));
      }
    }
  }

  /** Drops the replacement and the admission count of a removed group. */
  void forget(int gid) {
    live.remove(gid);
    admissions.remove(gid);
  }

  /** How many recent replacements to {@code node} were aborted. */
  public long failuresOf(int node) {
    return ended.stream().filter(each -> each.hasFailed() && each.to() == node).count();
  }
}
