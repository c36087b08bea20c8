package io.flotilla.shardkv.usage;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.shardkv.service.Operations;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Knows the bytes below the prefixes of users with quotas, in the groups that are led here. Owned
 * by the loop.
 */
public final class StoredBytes {
  private final Operations operations;
  private final UsageService usage;

  /** A group stays here when it loses the lead, so that it need not be counted again. */
  private final Map<Integer, GroupBytes> groups = new TreeMap<>();

  public StoredBytes(Operations operations, UsageService usage) {
    this.operations = operations;
    this.usage = usage;
  }

  /**
   * The bytes by gid and prefix. A new prefix is missing until it has been counted, which this call
   * begins. Prefixes that it does not name are forgotten.
   */
  public Map<Integer, Map<ByteString, Long>> below(SortedSet<ByteString> prefixes) {
    groups.values().removeIf(GroupBytes::isClosed);
    groups.values().forEach(group -> group.keepOnly(prefixes));
    int shards = operations.map().map(ShardMap::shardCount).orElse(0);
    Map<Integer, Map<ByteString, Long>> led = new TreeMap<>();
    for (OpenGroup open : operations.groups()) {
      if (open.isLedHere() && shards > 0 && !prefixes.isEmpty()) {
        int gid = open.raft().id().gid();
        GroupBytes group =
            groups.computeIfAbsent(gid, any -> new GroupBytes(open.machine(), usage, shards));
        led.put(gid, group.known());
        group.count(prefixes);
      }
    }
    return led;
  }
}
