package io.flotilla.shardkv.digest;

/**
 * A group's hash at one position; equal on all healthy replicas.
 *
 * @param place index of the last entry included; negative for a {@link DigestRun}
 * @param chain hash of all effects up to that entry, or of all digested data
 */
public record ChainPoint(long place, long chain) {}
