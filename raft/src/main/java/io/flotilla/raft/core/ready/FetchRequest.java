package io.flotilla.raft.core.ready;

/**
 * Requests entries that a peer needs and that are no longer in memory; the result goes to {@code
 * RaftCore.fetched}. They are all committed, so they cannot change during the read.
 *
 * @param peer the replica that needs them
 * @param fromIndex first index; the result starts there or is empty
 * @param toIndexExclusive the result may end earlier
 * @param maxBytes limit of the result; a single larger entry is still returned
 */
public record FetchRequest(int peer, long fromIndex, long toIndexExclusive, int maxBytes) {}
