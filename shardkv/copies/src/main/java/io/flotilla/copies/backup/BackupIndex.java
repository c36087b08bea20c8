package io.flotilla.copies.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;

/**
 * Where the records of each shard are. The oldest backups have no index.
 *
 * @param increments how many incremental backups followed the full one
 * @param fullBytes the size of the full backup's records
 */
public record BackupIndex(int increments, long fullBytes, SortedMap<Integer, Shard> shards) {
  static final String NAME = "index.json";

  /**
   * One shard.
   *
   * @param version its modification counter when it was copied; 0 if the node did not report it
   * @param runs oldest first
   */
  record Shard(long version, List<Run> runs) {
    static final Shard EMPTY = new Shard(0, List.of());
  }

  /** A file, or a part of one, with records and deletions of one shard by ascending key. */
  public record Run(String file, long offset, long bytes) {}

  static BackupIndex parse(byte[] bytes) throws IOException {
    return new ObjectMapper().readValue(bytes, BackupIndex.class);
  }

  static long bytes(SortedMap<Integer, Shard> shards) {
    return shards.values().stream()
        .flatMap(shard -> shard.runs().stream())
        .mapToLong(Run::bytes)
        .sum();
  }

  byte[] encode() throws IOException {
    return new ObjectMapper().writeValueAsBytes(this);
  }
}
