package io.flotilla.client.admin;

import io.flotilla.client.View;
import java.util.SortedMap;

/**
 * A view whose groups {@link ReplicaClient#changes} reads. Closing the view releases them all.
 *
 * @param groups by gid; together they have each shard once
 */
public record BackupView(View view, SortedMap<Integer, GroupBackup> groups) {}
