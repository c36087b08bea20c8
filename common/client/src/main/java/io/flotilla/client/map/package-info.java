/**
 * Keeps the shard map of a client or a node current.
 *
 * <pre>
 * MapWatch    polls for newer maps, and takes those of the cluster that its guide admits
 * KnownMap    applies the changes to a map, and checks the result by a digest
 * ShardMaps   converts maps to and from messages
 * </pre>
 */
package io.flotilla.client.map;
