package io.flotilla.client.admin;

import io.flotilla.base.shard.NodeAddress;
import java.util.SortedMap;

/**
 * A group's data at one log position. One of its nodes keeps the data while it is being read.
 *
 * @param id identifies the backup
 * @param keeper the node that keeps it
 * @param term the term of the last entry included
 * @param index the index of that entry
 * @param rows the row count of each shard that the group served at that position
 * @param hasUnresolvedWrites whether transactions kept keys locked for too long, so that their
 *     writes may be missing even if they were acknowledged
 */
public record GroupBackup(
    long id,
    NodeAddress keeper,
    long term,
    long index,
    SortedMap<Integer, Long> rows,
    boolean hasUnresolvedWrites) {}
