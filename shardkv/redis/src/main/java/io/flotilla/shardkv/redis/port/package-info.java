/**
 * Serves the connections of the Redis port, on the node's loop.
 *
 * <pre>
 * RedisRole               the port's part in a node; accepts connections
 * ├ PortContext           what the connections of one face share
 * ├ Traffic               the connections and commands, for INFO
 * ├ MissingCommands       the calls of commands that the port lacks
 * ├ Refusals              the commands that exceed a limit which Redis lacks
 * ├ Warnings              logs a lasting cause once a minute
 * ├ SiteRole              whether the cluster is a standby
 * ├ BlockedClients        the commands that wait for their keys, which a standby releases
 * ├ ScriptSources         the scripts by their SHA-1, which the nodes share
 * └ Topology              which node a cluster client should ask for a slot
 *   └ AdvertisedMasters   what it has told clients lately, so that their scans miss no shard
 * RedisConnection         reads requests while there is room for their replies
 * ├ ReplyQueue            sends the replies in order
 * │ ├ PushQueue           sends a subscriber's messages in slices
 * │ └ RefusedReads        stops the removal of a key that its pipeline has failed to read
 * └ Dispatcher            checks a request, and redirects it or passes it on
 *   ├ PortCommands        the table of commands, with their flags and handlers
 *   ├ Login               who the caller is
 *   ├ Redirections        the nodes to which this client may be sent
 *   ├ Subscriptions       its part in pub/sub
 *   ├ ConnectionCommands  HELLO, CLIENT, PING and the like
 *   ├ ClientCommands      CLIENT LIST and CLIENT KILL
 *   ├ ServerCommands      COMMAND, CONFIG, INFO and ROLE
 *   └ ClusterCommands     CLUSTER
 * </pre>
 */
package io.flotilla.shardkv.redis.port;
