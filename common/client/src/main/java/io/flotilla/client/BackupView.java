package io.flotilla.client;

import java.util.SortedMap;

/**
 * A view whose groups {@link ReplicaClient#changes} reads. Closing the view releases them all.
 *
 * @param groups by gid; together they have each shard once
 */
@Internal
public record BackupView(View view, SortedMap<Integer, GroupBackup> groups) {}
