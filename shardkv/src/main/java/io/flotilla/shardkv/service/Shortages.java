package io.flotilla.shardkv.service;

import io.flotilla.raft.RaftGroup;
import java.util.Optional;

/** Knows which groups have no disk space for more data. On the loop. */
public interface Shortages {
  /** Every group has room. */
  Shortages NONE = group -> Optional.empty();

  /** Names the disk that keeps {@code group} from taking more data, if there is one. */
  Optional<String> of(RaftGroup<?> group);
}
