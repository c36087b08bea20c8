package io.flotilla.raft.host;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.transport.PeerLinks;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Which replicas of a node are awake and shown the time, and which sleep. What each of those would
 * watch for by itself is watched here for all of them together, so that they cost nothing: work and
 * messages grow with the number of nodes, not of groups. A replica whose group sleeps may have
 * something to do all the same, a checkpoint for instance: then it is both. Owned by the loop.
 *
 * <p>To every node where somebody sleeps in the care of a leader here goes a frame a heartbeat, if
 * only an empty one. Those here that sleep in the care of a node wake when it is not heard for the
 * shortest election timeout, or lives another life; no others do.
 */
final class QuiescentReplicas {
  private static final int TICKS_A_HEARTBEAT = 2;

  /** A second with the default heartbeat. */
  private static final int TICKS_A_LOOK = 20;

  private final PeerLinks links;
  private final int ticksOfSilence;
  private final TreeMap<GroupId, GroupRunner<?>> awake = new TreeMap<>();
  private final TreeMap<GroupId, Sleeper> quiescent = new TreeMap<>();
  private final TreeMap<Integer, Neighbour> neighbours = new TreeMap<>();
  private int ticks;

  /** Whether a replica has had a turn since the sleeping ones were last asked what they hold. */
  private boolean hasStirred;

  /**
   * @param nodes of a leader: those of its followers; of a follower: that of its leader
   */
  private record Sleeper(GroupRunner<?> runner, boolean leads, List<Neighbour> nodes) {}

  /** Another node, as far as sleeping replicas have to do with it. */
  private static final class Neighbour {
    /** Those here whose leader is there. */
    private final TreeMap<GroupId, GroupRunner<?>> inItsCare = new TreeMap<>();

    /** How many leaders here have a follower there. */
    private int followed;

    private int ticksSilent;

    /** They are taken off this list when their turn finds them awake. */
    void wake(Consumer<GroupRunner<?>> how) {
      inItsCare.values().forEach(how);
    }
  }

  /**
   * @param ticksOfSilence after which a node is taken for dead
   */
  QuiescentReplicas(PeerLinks links, int ticksOfSilence) {
    this.links = links;
    this.ticksOfSilence = ticksOfSilence;
  }

  /** How many need not be shown the time. */
  int count() {
    return quiescent.size() - (int) awake.keySet().stream().filter(quiescent::containsKey).count();
  }

  /** {@code runner} has had a turn; how it stands does not change before the next. */
  void turned(GroupRunner<?> runner) {
    hasStirred = true;
    remove(runner.id());
    if (runner.isGroupAsleep()) {
      add(runner);
    }
    if (runner.isAsleep()) {
      awake.remove(runner.id());
    } else {
      awake.put(runner.id(), runner);
    }
  }

  void closed(GroupId id) {
    awake.remove(id);
    remove(id);
  }

  private void add(GroupRunner<?> runner) {
    boolean leads = runner.status().isLeader();
    List<Integer> ids = leads ? runner.followers() : List.of(runner.status().leader());
    List<Neighbour> nodes = ids.stream().map(this::neighbour).toList();
    quiescent.put(runner.id(), new Sleeper(runner, leads, nodes));
    for (Neighbour node : nodes) {
      if (leads) {
        node.followed++;
      } else {
        node.inItsCare.put(runner.id(), runner);
      }
    }
  }

  private void remove(GroupId id) {
    Sleeper sleeper = quiescent.remove(id);
    if (sleeper == null) {
      return;
    }
    for (Neighbour node : sleeper.nodes()) {
      if (sleeper.leads()) {
        node.followed--;
      } else {
        node.inItsCare.remove(id);
      }
    }
  }

  /**
   * A frame came from {@code node}.
   *
   * @param isOfNewLife whether it may lead less than when it was last heard
   */
  void heard(int node, boolean isOfNewLife) {
    Neighbour neighbour = neighbour(node);
    neighbour.ticksSilent = 0;
    if (isOfNewLife) {
      // SAFETY new-life-leads-nothing: a leader may be back before anybody has missed it
      neighbour.wake(GroupRunner::askLeader);
    }
  }

  /** Time has passed; half a heartbeat. */
  void tick(long nowNanos) {
    awake.values().forEach(runner -> runner.tick(nowNanos));
    ticks++;
    // Memory gets short, and logs long, only where something happens.
    if (ticks % TICKS_A_LOOK == 0 && hasStirred) {
      hasStirred = false;
      quiescent.values().forEach(sleeper -> sleeper.runner().relieve());
    }
    if (ticks % TICKS_A_HEARTBEAT == 0) {
      links.pulseForProbes();
    }
    neighbours.forEach(
        (node, neighbour) -> {
          if (neighbour.followed > 0 && ticks % TICKS_A_HEARTBEAT == 0) {
            links.pulse(node);
          }
          if (++neighbour.ticksSilent > ticksOfSilence) {
            // SAFETY silence-wakes: nobody else would notice that a sleeping group has no leader
            neighbour.wake(GroupRunner::leaderSilent);
          }
        });
  }

  /** As many as there are nodes, so none is ever forgotten. */
  private Neighbour neighbour(int node) {
    return neighbours.computeIfAbsent(node, any -> new Neighbour());
  }
}
