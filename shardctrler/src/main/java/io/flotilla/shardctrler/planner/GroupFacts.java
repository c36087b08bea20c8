package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.state.Seats;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the planner knows about one group; gid 0 is the controller.
 *
 * @param nodes where its replicas are once {@code change} has ended
 * @param live the nodes whose replicas work. A node that only the group's leader reaches is one.
 * @param behind the nodes whose replicas have not caught up, so that they must not take over
 * @param lagging those of them that are so far behind that they are unfit
 * @param differing how many of its replicas an alarm names: the outvoted ones, or without a
 *     majority all that were compared
 * @param leader 0 if there is none
 * @param bytes of its keys and values
 * @param fileBytes the size of its largest replica on disk, where values are compressed
 * @param operations of clients, in about the last minute
 * @param isManual whether an operator chose its nodes, or told it to leave
 * @param isLeaderManual whether an operator chose its present leader
 * @param awaitsShards whether it is new, and the moves of some of its shards have not begun
 */
public record GroupFacts(
    int gid,
    List<Integer> nodes,
    List<Integer> live,
    List<Integer> behind,
    List<Integer> lagging,
    int differing,
    int leader,
    Optional<Change> change,
    long bytes,
    long fileBytes,
    long operations,
    boolean isManual,
    boolean isLeaving,
    boolean isLeaderManual,
    boolean awaitsShards) {
  /** A replacement in progress. {@code from} equals {@code to} while an empty disk is refilled. */
  public record Change(int from, int to) {}

  /** The space that a merge of its files needs beside them. It writes only the live rows. */
  long mergeBytes() {
    return Math.min(bytes, fileBytes);
  }

  /** With the old replica of a running change in place of the new one. */
  GroupFacts asServed() {
    if (change.isEmpty()) {
      return this;
    }
    Change running = change.get();
    List<Integer> voters =
        Stream.concat(
                nodes.stream().filter(node -> node != running.to()), Stream.of(running.from()))
            .filter(node -> node != 0)
            .distinct()
            .toList();
    return new GroupFacts(
        gid,
        voters,
        live,
        behind,
        lagging,
        differing,
        leader,
        change,
        bytes,
        fileBytes,
        operations,
        isManual,
        isLeaving,
        isLeaderManual,
        awaitsShards);
  }

  boolean isController() {
    return gid == Seats.GID;
  }

  /** Whether it has a leader and a majority, so that it can change its members. */
  boolean isServing() {
    return leader != 0 && 2 * nodes.stream().filter(this::isLive).count() > nodes.size();
  }

  boolean isHealthy() {
    return leader != 0 && nodes.stream().allMatch(this::isLive);
  }

  /** Whether nobody knows which replica is right, so that a copy may spread a wrong one. */
  boolean isDisputed() {
    return 2 * differing > nodes.size();
  }

  /** The old replica votes until the new one has caught up. */
  boolean isLive(int node) {
    return live.contains(node)
        || change
            .filter(c -> c.to() == node && (c.from() == 0 || live.contains(c.from())))
            .isPresent();
  }
}
