/**
 * The lifecycle of a data node. {@code DataNode} wires and starts all services. {@code LocalGroups}
 * opens and removes the replicas that the map assigns to the node. {@code Repairs} decides what
 * becomes of one whose store has failed.
 */
package io.flotilla.shardkv.node;
