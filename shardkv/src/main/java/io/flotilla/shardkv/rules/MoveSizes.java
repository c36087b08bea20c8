package io.flotilla.shardkv.rules;

import io.flotilla.base.check.Check;

/**
 * The size limits of moves. {@code changeBytes} is part of the replicated state machine, so it must
 * be equal on all replicas of a cluster.
 *
 * @param pieceBytes the size of a piece; a single row may be larger
 * @param changeBytes the size of an exporting shard's change log; an overflow aborts the move
 */
public record MoveSizes(int pieceBytes, long changeBytes) {
  /** Pieces of 256 KiB; 4 MiB of changed keys, which are some 65,000 of 16 bytes. */
  public static final MoveSizes DEFAULT = new MoveSizes(256 << 10, 4 << 20);

  public MoveSizes {
    Check.that(pieceBytes >= 1 && changeBytes >= 1, "move sizes");
  }
}
