package io.flotilla.shardkv.store.row;

/**
 * The head of a row without a lifetime, as the leader has read it from its files. The log carries
 * it, so that the other replicas need not read theirs.
 *
 * @param index the row had this head when the log was applied up to here
 * @param epoch that of the row's namespace
 */
public record HeadHint(long index, long epoch, long counter, int valueBytes) {
  /** The head that was read. */
  public RowHead head() {
    return new RowHead(counter, valueBytes, Lifetime.FOREVER);
  }
}
