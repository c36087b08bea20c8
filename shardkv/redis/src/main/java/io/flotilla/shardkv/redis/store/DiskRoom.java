package io.flotilla.shardkv.redis.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides whether a move of elements may pass the quotas of the disks. Only the nodes that gain
 * bytes need room, so a queue can drain while its own disks are full. Owned by the loop.
 *
 * @param hasRoom whether the disk of a node is known to have room
 */
public record DiskRoom(Supplier<Optional<ShardMap>> map, IntPredicate hasRoom) {
  /** Takes the bytes that each key gains, which are negative for a source. */
  public boolean fits(Map<ByteString, Long> gains) {
    Optional<ShardMap> known = map.get();
    if (known.isEmpty()) {
      return false;
    }
    Map<Integer, Long> byNode = new TreeMap<>();
    gains.forEach((key, bytes) ->
        nodesOf(key, known.get()).forEach(node -> byNode.merge(node, bytes, Long::sum)));
    return byNode.entrySet().stream()
        .allMatch(gain -> gain.getValue() <= 0 || hasRoom.test(gain.getKey()));
  }

  private static Stream<Integer> nodesOf(ByteString key, ShardMap map) {
    ShardEntry shard = map.shard(map.shardOf(key));
    return Stream.of(shard.owner(), shard.target())
        .map(gid -> map.groups().get(gid))
        .filter(Objects::nonNull)
        .flatMap(group -> group.nodeIds().stream())
        .distinct();
  }
}
