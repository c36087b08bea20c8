package io.flotilla.bench.drill;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaException;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.LeaveRequest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

/**
 * The shards that a built-in drill moves on a user's cluster, and the group that it may add. It
 * puts back only what is still where the drill has put it. One thread; blocks.
 */
final class ShardLoan {
  /** Bounds the copying after a signal, and the leftovers of a drill that is killed. */
  private static final int SHARDS_MAX = 64;

  /** Placement numbers its groups above this range, and operators begin far below it. */
  private static final int GID_MIN = 5_000;

  private static final int GID_END = 9_000;

  private final RetryingAdmin admin;
  private final ShardMap before;
  private final List<Integer> groups;
  private final int gid;

  /** By shard, where the drill has put it; two groups until a move is seen to be accepted. */
  private final SortedMap<Integer, List<Integer>> places = new TreeMap<>();

  private boolean hasGroup;

  ShardLoan(RetryingAdmin admin, List<Integer> manualGroups, long seed) {
    this.admin = admin;
    this.before = admin.map();
    this.groups =
        before.groups().keySet().stream().filter(id -> !manualGroups.contains(id)).toList();
    this.gid =
        new SecureRandom()
            .ints(GID_MIN, GID_END)
            .filter(id -> !before.groups().containsKey(id))
            .findFirst()
            .orElseThrow();
    new SplittableRandom(seed)
        .ints(0, before.shardCount())
        .distinct()
        .limit(before.shardCount())
        .filter(shard -> groups.contains(home(shard)))
        .limit(SHARDS_MAX)
        .forEach(shard -> places.put(shard, List.of(home(shard))));
  }

  List<Integer> shards() {
    return List.copyOf(places.keySet());
  }

  /** The groups that may take those shards. */
  List<Integer> groups() {
    return groups;
  }

  /** The id for the drill's own group. */
  int gid() {
    return gid;
  }

  int home(int shard) {
    return before.shard(shard).target();
  }

  /** Adds the drill's group. A rebalance would also move shards between the user's groups. */
  void join(JoinGroup group) {
    if (admin.map().groups().containsKey(gid)) {
      throw new CancellationException("somebody else has added a group " + gid);
    }
    hasGroup = true;
    admin.ask(asked -> asked.join(JoinRequest.newBuilder().addGroups(group).setHold(true).build()));
  }

  /** Starts a move, unless the shard is pinned, placed by hand, or moved by somebody else. */
  void move(int shard, int to) {
    ShardMap map = admin.map();
    if (!isOurs(shard, map)) {
      places.remove(shard);
      return;
    }
    places.put(shard, List.of(map.shard(shard).target(), to));
    try {
      admin.ask(asked -> asked.borrow(shard, to));
    } catch (CompletionException failure) {
      if (!(failure.getCause() instanceof FlotillaException known)
          || known.code() != FlotillaException.Code.INVALID_ARGUMENT) {
        throw failure;
      }
    }
    places.put(
        shard, List.of(admin.map().shard(shard).target() == to ? to : map.shard(shard).target()));
  }

  /** Moves the shards home and removes the drill's group. Returns what has stalled, if anything. */
  Optional<String> putBack() {
    return admin.until(this::sendHome).or(this::leave);
  }

  /** Returns whether all have arrived. A shard cannot turn round, so it may need another call. */
  private boolean sendHome() {
    ShardMap map = admin.map();
    boolean areHome = true;
    for (int shard = 0; shard < map.shardCount(); shard++) {
      if (isOurs(shard, map)) {
        int target = map.shard(shard).target();
        areHome &= target == home(shard) && map.shard(shard).owner() == target;
        if (target != home(shard)) {
          move(shard, home(shard));
        }
      }
    }
    return areHome;
  }

  private Optional<String> leave() {
    if (hasGroup && admin.map().groups().containsKey(gid)) {
      admin.ask(asked -> asked.leave(LeaveRequest.newBuilder().addGids(gid).setHold(true).build()));
    }
    Optional<String> stalled =
        admin.until(() -> !hasGroup || !admin.map().groups().containsKey(gid));
    hasGroup = stalled.isPresent();
    return stalled;
  }

  /**
   * The drill's group will leave, so a shard that someone else has moved there must go back too.
   */
  private boolean isOurs(int shard, ShardMap map) {
    int target = map.shard(shard).target();
    return places.getOrDefault(shard, List.of()).contains(target) || (hasGroup && target == gid);
  }
}
