package io.flotilla.bench.fleet;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.Applied;
import io.flotilla.internal.v1.GroupCommandRequest;
import io.flotilla.internal.v1.GroupCommandResponse;
import io.flotilla.internal.v1.GroupMembersRequest;
import io.flotilla.internal.v1.GroupMembersResponse;
import io.flotilla.internal.v1.LinksResponse;
import io.flotilla.internal.v1.ReplicasResponse;
import io.flotilla.internal.v1.ShardStatus;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.raft.host.NodeRole;
import io.flotilla.raft.host.Seams;
import java.util.List;
import java.util.function.Supplier;

/**
 * Replaces the data role where whole nodes do not fit in memory. It reads the controller's map
 * directly and agrees to every command. It has no replicas and serves no keys.
 */
final class StandInGroups implements NodeRole {
  private static final String INTERNAL = "flotilla.internal.v1.";

  /** Makes a move take about as long as that of an empty shard between whole nodes. */
  private static final long COMMAND_NANOS = 3_000_000;

  private final int id;
  private final List<FleetNode> nodes;
  private final Supplier<ShardMap> maps;
  private ShardMap map = ShardMap.empty(1);
  private List<GroupMembers> held = List.of();

  StandInGroups(int id, List<FleetNode> nodes, Supplier<ShardMap> maps) {
    this.maps = maps;
    this.id = id;
    this.nodes = nodes;
  }

  @Override
  public void start(NodeAccess node) {
    Seams seams = node.seams();
    LoopServer server = new LoopServer(seams.loop(), seams.server());
    server.bind(INTERNAL + "Node/Replicas", (call, reply) -> reply.answer(replicas()));
    server.bind(INTERNAL + "Node/Links", (call, reply) -> reply.answer(links()));
    server.bind(
        INTERNAL + "Group/ChangeMembers",
        (call, reply) -> reply.answer(change(GroupMembersRequest.parseFrom(call.request()))));
    server.bind(
        INTERNAL + "Group/Command",
        (call, reply) -> {
          ByteString response = apply(GroupCommandRequest.parseFrom(call.request()));
          seams.loop().schedule(COMMAND_NANOS, () -> reply.answer(response));
        });
  }

  @Override
  public void stop() {}

  long mapVersion() {
    return maps.get().version();
  }

  private List<GroupMembers> held() {
    ShardMap next = maps.get();
    if (!next.hasSameGroups(map)) {
      held =
          next.groups().values().stream()
              .filter(group -> group.nodes().stream().anyMatch(member -> member.node() == id))
              .toList();
    }
    map = next;
    return held;
  }

  private ByteString replicas() {
    ReplicasResponse.Builder response = ReplicasResponse.newBuilder();
    for (GroupMembers group : held()) {
      response
          .addReplicasBuilder()
          .setGid(group.gid())
          .setIncarnation(group.incarnation())
          .setTerm(1)
          .setLeader(leaderOf(group) == id)
          .addAllVoters(group.replicas());
    }
    return response.build().toByteString();
  }

  private ByteString links() {
    List<Integer> down =
        held().stream()
            .flatMap(group -> group.nodeIds().stream())
            .filter(peer -> !isAlive(peer))
            .toList();
    return LinksResponse.newBuilder().addAllDown(down).build().toByteString();
  }

  /** The node that the fleet chose for the group, or else the first one alive. */
  private int leaderOf(GroupMembers group) {
    int chosen = (group.gid() - 1) % nodes.size() + 1;
    return isAlive(chosen)
        ? chosen
        : group.nodeIds().stream().filter(this::isAlive).findFirst().orElseThrow();
  }

  private boolean isAlive(int node) {
    return nodes.get(node - 1).isAlive();
  }

  private static ByteString change(GroupMembersRequest request) {
    GroupMembersResponse.Builder response = GroupMembersResponse.newBuilder();
    response.getMembersBuilder().addAllVoters(request.getVotersList());
    return response.build().toByteString();
  }

  private static ByteString apply(GroupCommandRequest request) {
    Applied.Builder applied = Applied.newBuilder();
    request
        .getBeginImport()
        .getStampsList()
        .forEach(
            stamp -> applied.addShardsBuilder().setStamp(stamp).setState(ShardStatus.State.READY));
    request
        .getActivate()
        .getStampsList()
        .forEach(
            stamp ->
                applied.addShardsBuilder().setStamp(stamp).setState(ShardStatus.State.SERVING));
    if (request.hasRelease()) {
      applied.addShardsBuilder().setStamp(request.getRelease().getStamp());
    }
    return GroupCommandResponse.newBuilder().setApplied(applied).build().toByteString();
  }
}
