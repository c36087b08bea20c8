/**
 * Drives the load of {@code flotilla bench} against other stores, for {@code bench/peers/run}.
 *
 * <pre>
 * PeerLoad                the command
 * RedisTarget             a Redis primary with replicas
 * RheaTarget, RheaServer  a RheaKV cluster with one region, and one of its servers
 * </pre>
 */
package io.flotilla.peers;
