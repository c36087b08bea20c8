package io.flotilla.shardctrler.rebalance;

/**
 * The load of one shard.
 *
 * @param operations client operations in about the last minute
 * @param bytes size of its keys and values
 */
public record Load(long operations, long bytes) {
  /** The load of a shard without a report. */
  public static final Load NONE = new Load(0, 0);

  /** The sum of both loads. */
  public Load plus(Load more) {
    return new Load(operations + more.operations, bytes + more.bytes);
  }
}
