/**
 * Finishes transactions without their clients. {@code Settler} pushes the decisions of the groups
 * that this node leads, and asks home about old locks. {@code StepSender} sends these steps in
 * batches to the owners of their shards, where {@code SettleService} proposes them. {@code
 * SettleNotes} carries them in the frames of Raft where it can.
 */
package io.flotilla.shardkv.settle;
