package io.flotilla.raft.leadership;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.LeaderZones;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.TransferResult;
import io.flotilla.raft.replica.GroupRunner;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Hands each group that this node leads to a better {@linkplain LeaderZones leader zone}, once a
 * voter there has been fit to lead for some time. Owned by the loop.
 *
 * <p>Elections ignore zones, so that a group has a leader as soon as possible. A zone that comes
 * and goes would cost an election each time, so a group waits twice as long after each try.
 */
public final class ZoneWatch {
  private static final long SECOND = 1_000_000_000L;

  /** Longer than a graceful shutdown takes, so that no group goes back to a node that stops. */
  private static final int WAIT_SECONDS_MIN = 10;

  private static final int WAIT_SECONDS_MAX = 320;

  /** A group that had no reason to leave for so long begins with the shortest wait again. */
  private static final int RELAPSE_SECONDS = 600;

  /** The groups leave over so many seconds, so that their writers do not all pause at once. */
  private static final int SPREAD_SECONDS = 5;

  private final EventLoop loop;
  private final String zone;
  private final IntFunction<String> zoneOfPeer;
  private final Map<Way, Wait> waits = new LinkedHashMap<>();
  private LeaderZones zones = LeaderZones.NONE;
  private int ownRank;
  private long checkedNanos;

  private record Way(GroupId group, int successor) {}

  private static final class Wait {
    int seconds = WAIT_SECONDS_MIN;
    int passedSeconds;
    int calmSeconds;
  }

  /**
   * @param zoneOfPeer empty for a peer that has no zone or is silent
   */
  public ZoneWatch(EventLoop loop, String zone, IntFunction<String> zoneOfPeer) {
    this.loop = loop;
    this.zone = zone;
    this.zoneOfPeer = zoneOfPeer;
    this.checkedNanos = loop.nanoTime();
  }

  public void prefer(LeaderZones next) {
    if (!next.equals(zones)) {
      zones = next;
      ownRank = next.rank(zone);
      waits.clear();
    }
  }

  /** Negative if {@code peer} is in a better zone than this node, and positive if in a worse. */
  public int rankOf(int peer) {
    return zones.rank(zoneOfPeer.apply(peer)) - ownRank;
  }

  /** Checks each second. Quiescent leaders count too, although they get no ticks of their own. */
  public void tick(Collection<GroupRunner<?>> replicas) {
    if (ownRank == 0 || loop.nanoTime() - checkedNanos < SECOND) {
      return;
    }
    checkedNanos = loop.nanoTime();
    waits.values().removeIf(wait -> ++wait.calmSeconds > RELAPSE_SECONDS);
    for (GroupRunner<?> replica : replicas) {
      replica.betterPlaced().ifPresent(node -> count(replica, node));
    }
  }

  private void count(GroupRunner<?> replica, int successor) {
    Wait wait = waits.computeIfAbsent(new Way(replica.id(), successor), any -> new Wait());
    // The wait begins again if the last check has not found this successor.
    wait.passedSeconds = wait.calmSeconds > 1 ? 0 : wait.passedSeconds + 1;
    wait.calmSeconds = 0;
    if (wait.passedSeconds >= wait.seconds + replica.id().gid() % SPREAD_SECONDS) {
      replica.group().transferLeader(successor, result -> tried(wait, result));
    }
  }

  /** A refusal during a change of members has disturbed nobody, so it is repeated in a second. */
  private static void tried(Wait wait, TransferResult result) {
    if (!(result instanceof TransferResult.Busy)) {
      wait.passedSeconds = 0;
      wait.seconds = Math.min(2 * wait.seconds, WAIT_SECONDS_MAX);
    }
  }
}
