package io.flotilla.bench.simulation.cluster;

import io.flotilla.bench.simulation.judge.Judge;
import io.flotilla.bench.simulation.judge.ObservedReplica;
import io.flotilla.bench.simulation.judge.ReplicaView;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.host.RaftHost;
import io.flotilla.raft.transport.Frame;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * After every event, inspects the replicas of each node that ran a task and reports changes to the
 * judges. One thread.
 */
public final class ReplicaObserver {
  private final List<Judge> judges = new ArrayList<>();
  private final List<Watched> nodes = new ArrayList<>();

  /** A node, its replicas, the number of inspections, and its task count at the last one. */
  private static final class Watched {
    final ClusterNode node;
    final TreeMap<GroupId, Found> found = new TreeMap<>();
    long tasks;
    long looks;

    Watched(ClusterNode node) {
      this.node = node;
    }

    /** The replica of {@code group}, if the last inspection found it. */
    Optional<ObservedReplica> observed(GroupId group) {
      Found one = found.get(group);
      return one != null && isThere(one) ? Optional.of(one.observed) : Optional.empty();
    }

    boolean isThere(Found one) {
      return node.isStarted() && one.lookedAt == looks;
    }
  }

  /** A replica, and the number of the last inspection that found it. */
  private static final class Found {
    final ObservedReplica observed;
    long lookedAt;

    Found(ObservedReplica observed) {
      this.observed = observed;
    }
  }

  public ReplicaObserver(SimCluster cluster) {
    cluster.nodes().forEach(this::observe);
    cluster.simulation().afterEveryEvent(this::look);
    cluster.tap(this::sent);
  }

  /** Also inspects this node from now on. */
  public void observe(ClusterNode node) {
    nodes.add(new Watched(node));
  }

  public void add(Judge judge) {
    judges.add(judge);
  }

  /** All replicas found by the last inspection. */
  public List<ObservedReplica> replicas() {
    List<ObservedReplica> all = new ArrayList<>();
    for (Watched each : nodes) {
      for (Found one : each.found.values()) {
        if (each.isThere(one)) {
          all.add(one.observed);
        }
      }
    }
    return all;
  }

  /** The replica that leads {@code group} in the highest term, if any does. */
  public Optional<ObservedReplica> leader(GroupId group) {
    Optional<ObservedReplica> leader = Optional.empty();
    for (Watched each : nodes) {
      Optional<ObservedReplica> replica =
          each.observed(group).filter(found -> found.status().isLeader());
      if (replica.isPresent()
          && (leader.isEmpty() || replica.get().status().term() > leader.get().status().term())) {
        leader = replica;
      }
    }
    return leader;
  }

  private void look() {
    for (Watched each : nodes) {
      long tasks = each.node.process().tasks();
      if (tasks != each.tasks) {
        each.tasks = tasks;
        each.node.host().ifPresent(host -> look(each, host));
      }
    }
  }

  private void look(Watched at, RaftHost host) {
    at.looks++;
    ClusterNode node = at.node;
    GroupId seat = node.controllerGroup();
    Optional<GroupStatus> controller = host.status(seat);
    if (controller.isPresent()) {
      Found one = at.found.get(seat);
      if (one == null
          || one.observed.life != node.process().lives()
          || one.observed.home.replica() != host.replica(seat)) {
        open(at, seat, new ReplicaViews.OfController(node, host), controller.get());
      } else {
        look(at, one, controller.get());
      }
    }
    for (OpenGroup group : node.state().map(NodeState::groups).orElse(List.of())) {
      GroupId id = group.raft().id();
      Found one = at.found.get(id);
      if (one == null
          || one.observed.life != node.process().lives()
          || !isOf(one, group.machine())) {
        ReplicaView view = new ReplicaViews.OfGroup(host, id, group.machine());
        open(at, id, view, group.raft().status());
      } else {
        look(at, one, group.raft().status());
      }
    }
  }

  private void open(Watched at, GroupId group, ReplicaView view, GroupStatus status) {
    ClusterNode node = at.node;
    int replica = view.probe().map(GroupProbe::replica).orElse(node.id());
    ObservedReplica opened =
        new ObservedReplica(node.home(replica), node.process().lives(), group, view, status);
    Found one = new Found(opened);
    one.lookedAt = at.looks;
    at.found.put(group, one);
    for (Judge judge : judges) {
      judge.opened(opened);
    }
  }

  private void look(Watched at, Found one, GroupStatus status) {
    one.lookedAt = at.looks;
    if (!status.equals(one.observed.status())) {
      GroupStatus before = one.observed.see(status);
      for (Judge judge : judges) {
        judge.changed(one.observed, before);
      }
    }
  }

  private void sent(ClusterNode from, Frame.Item item) {
    long term =
        from.host()
            .flatMap(host -> host.status(item.group()))
            .map(GroupStatus::term)
            .orElse(item.message().term());
    for (Judge judge : judges) {
      judge.sent(from.home(item.from()), item.to(), item.group(), item.message(), term);
    }
  }

  /** A group that is removed and created again has another machine. */
  private static boolean isOf(Found one, KvMachine machine) {
    return one.observed.view instanceof ReplicaViews.OfGroup known && known.machine() == machine;
  }
}
