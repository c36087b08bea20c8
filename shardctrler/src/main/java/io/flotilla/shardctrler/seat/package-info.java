/**
 * The nodes' knowledge of the controller's members. The leader sends them to every node, and each
 * node creates or deletes its controller replica to match.
 */
package io.flotilla.shardctrler.seat;
