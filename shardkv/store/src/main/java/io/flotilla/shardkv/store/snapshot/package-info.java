/**
 * Copies a checkpoint to another replica. {@code CheckpointSource} sends it, and {@code
 * CheckpointSink} receives it. {@code ReceivedFiles} and {@code SnapshotOrigin} keep track of what
 * has arrived, so that the next snapshot need not bring it again.
 */
package io.flotilla.shardkv.store.snapshot;
