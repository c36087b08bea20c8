package io.flotilla.shardkv.redis.port;

import io.flotilla.base.Meter;
import io.flotilla.base.rpc.Logins;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.redis.channels.Channels;
import io.flotilla.shardkv.redis.data.DataCommands;
import io.flotilla.shardkv.top.LoadMeter;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What the connections of one face share. Owned by the loop.
 *
 * @param topology present on the face that looks like Redis Cluster
 */
record PortContext(
    EventLoop loop,
    Meter meter,
    Logins logins,
    DataCommands data,
    ServerCommands server,
    SiteRole role,
    BlockedClients blocked,
    ScriptSources scripts,
    Channels channels,
    MissingCommands missing,
    Refusals refusals,
    Warnings warnings,
    RedisRole.Host host,
    Traffic traffic,
    LoadMeter load,
    Consumer<String> log,
    Optional<Topology> topology) {

  /** The name of the face in HELLO and INFO. */
  static String mode(boolean isCluster) {
    return isCluster ? "cluster" : "standalone";
  }
}
