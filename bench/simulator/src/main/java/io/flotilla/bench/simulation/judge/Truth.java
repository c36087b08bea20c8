package io.flotilla.bench.simulation.judge;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import io.flotilla.shardctrler.service.ControllerRole;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.state.Seats;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The committed state of the cluster: each group as applied by its most advanced replica, and every
 * decision of the controller. It survives all crashes, as the cluster's state must.
 */
public final class Truth implements Judge {
  /** A shard owned by a group under an epoch. */
  public record Ownership(int shard, long epoch, int gid) implements Comparable<Ownership> {
    @Override
    public int compareTo(Ownership other) {
      int byShard = Integer.compare(shard, other.shard);
      int byEpoch = Long.compare(epoch, other.epoch);
      return byShard != 0 ? byShard : byEpoch != 0 ? byEpoch : Integer.compare(gid, other.gid);
    }
  }

  /** The most advanced state of one group. */
  public static final class Group {
    /** The group's id. */
    public final GroupId id;

    final List<ShardState> shards = new ArrayList<>();
    private final List<ReplicaIdentity> created = new ArrayList<>();
    long expireBefore;
    private Optional<ReplicaView> furthest = Optional.empty();
    private long applied = -1;

    Group(GroupId id) {
      this.id = id;
    }

    /** Whether any of its replicas has ever applied anything. */
    public boolean isAlive() {
      return applied > 0;
    }

    /** Whether this replica has been created on this disk. */
    public boolean wasCreated(ReplicaIdentity replica) {
      return created.contains(replica);
    }

    /** The state of each shard known to the group. */
    public List<ShardState> shards() {
      return Collections.unmodifiableList(shards);
    }

    /** The internals of the most advanced replica. Valid only during a listener call. */
    ReplicaView furthest() {
      return furthest.orElseThrow();
    }

    /** Whether it serves {@code shard}, and was importing it in the states {@code before}. */
    public boolean hasReceived(int shard, List<ShardState> before) {
      return shard < before.size()
          && shard(shard).phase().serves()
          && (before.get(shard).phase() == Phase.READY
              || before.get(shard).phase() == Phase.STAGING);
    }

    /** The group's state of {@code shard}. */
    public ShardState shard(int shard) {
      return shard < shards.size() ? shards.get(shard) : ShardState.UNKNOWN;
    }
  }

  /** Observes every change of the committed state. */
  public interface Listener {
    /** The controller has applied more entries. */
    default void decided(ControllerState controller) {}

    /** {@code group} has applied more entries; {@code before} has its previous shard states. */
    default void advanced(Group group, List<ShardState> before) {}
  }

  private final TreeMap<GroupId, Group> groups = new TreeMap<>();
  private final TreeSet<Ownership> decided = new TreeSet<>();
  private final List<Listener> listeners = new ArrayList<>();
  private Optional<ControllerState> controller = Optional.empty();
  private GroupId controllerGroup = ControllerRole.GROUP;
  private long controllerApplied = -1;
  private long version;

  /** Adds a listener. */
  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /** The furthest states of all groups there have ever been. */
  public Iterable<Group> groups() {
    return groups.values();
  }

  /** The furthest state of group {@code id}. */
  public Group group(GroupId id) {
    return groups.computeIfAbsent(id, Group::new);
  }

  /** The newest incarnation of the controller that has led. */
  public GroupId controllerGroup() {
    return controllerGroup;
  }

  /** The furthest state of the controller. */
  public Optional<ControllerState> controller() {
    return controller;
  }

  /** Whether {@code group} has left: the map lacks it, or has a later incarnation. */
  public boolean isGone(GroupId group) {
    if (controller.isEmpty() || group.gid() == Seats.GID) {
      return false;
    }
    GroupMembers known = controller.get().map().groups().get(group.gid());
    return known == null || known.incarnation() > group.incarnation();
  }

  /** Whether the controller has ever decided this ownership. */
  public boolean isDecided(Ownership ownership) {
    return decided.contains(ownership);
  }

  @Override
  public void opened(ObservedReplica replica) {
    if (!replica.isController() && !group(replica.group).wasCreated(replica.home)) {
      group(replica.group).created.add(replica.home);
    }
    advance(replica);
  }

  @Override
  public void changed(ObservedReplica replica, GroupStatus before) {
    advance(replica);
  }

  private void advance(ObservedReplica replica) {
    if (replica.isController()) {
      if (replica.group.compareTo(controllerGroup) > 0 && replica.status().isLeader()) {
        controllerGroup = replica.group;
        controllerApplied = -1;
        version = Seats.firstNumber(controllerGroup.incarnation()) - 1;
      }
      if (replica.group.equals(controllerGroup) && replica.applied() > controllerApplied) {
        replica.view.controller().ifPresent(state -> decide(replica, state));
      }
      return;
    }
    Group group = group(replica.group);
    OptionalLong damagedAfter = replica.view.damagedAfter();
    if (damagedAfter.orElse(replica.applied()) <= group.applied) {
      return;
    }
    if (damagedAfter.isPresent()) {
      takePhases(group, replica, damagedAfter.getAsLong());
    } else {
      group.applied = replica.applied();
      group.expireBefore = replica.view.expireBefore();
      take(group, replica.view, replica.view.shards());
    }
  }

  /**
   * A machine that has stopped at damage may hold half of a command. But it has answered the
   * commands before that one, so a move may go on before an intact replica applies them. An export
   * is left out, because its rows are judged, and the half command may have changed them.
   */
  private void takePhases(Group group, ObservedReplica damaged, long lastWhole) {
    List<ShardState> shards = new ArrayList<>(group.shards);
    List<ShardState> found = damaged.view.shards();
    for (int shard = 0; shard < found.size(); shard++) {
      if (shard == shards.size()) {
        shards.add(ShardState.UNKNOWN);
      }
      ShardState state = found.get(shard);
      if (state.phase() != shards.get(shard).phase() && state.phase() != Phase.EXPORTING) {
        shards.set(shard, state);
      }
    }
    if (!shards.equals(group.shards)) {
      // An intact replica fills in the rest when it has come as far, the half command included.
      group.applied = Math.min(lastWhole, damaged.applied() - 1);
      take(group, damaged.view, shards);
    }
  }

  private void take(Group group, ReplicaView view, List<ShardState> shards) {
    List<ShardState> before = List.copyOf(group.shards);
    group.shards.clear();
    group.shards.addAll(shards);
    group.furthest = Optional.of(view);
    listeners.forEach(listener -> listener.advanced(group, before));
  }

  void decide(Ownership ownership) {
    decided.add(ownership);
  }

  private void decide(ObservedReplica replica, ControllerState state) {
    controllerApplied = replica.applied();
    controller = Optional.of(state);
    for (long next = version + 1; next <= state.map().version(); next++) {
      ShardMap map = state.map(next).orElseThrow();
      for (int shard = 0; shard < map.shardCount(); shard++) {
        ShardEntry entry = map.shard(shard);
        decide(new Ownership(shard, entry.epoch(), entry.owner()));
      }
    }
    version = state.map().version();
    listeners.forEach(listener -> listener.decided(state));
  }
}
