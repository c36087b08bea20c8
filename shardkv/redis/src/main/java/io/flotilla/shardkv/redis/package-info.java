/**
 * The Redis port: the Redis protocol for strings, collections, pub/sub and scripts. It is a client
 * of the store that runs inside a node, so none of it is replicated state.
 *
 * <p>{@code resp} is the codec, {@code port} serves connections, and {@code data} executes the
 * commands that use keys. This package holds what the last two share.
 */
package io.flotilla.shardkv.redis;
