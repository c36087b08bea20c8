package io.flotilla.client.session;

import io.flotilla.v1.OpId;
import java.util.Arrays;

/**
 * Assigns operation ids, so that servers recognise retries. Owned by the loop.
 *
 * <p>Each shard has its own sequence, so a stalled shard does not block others. {@code
 * firstIncomplete} lets the servers prune results that this client will never ask for again.
 */
public final class Session {
  /**
   * The largest window from a shard's first incomplete operation to its newest. Servers allow
   * 4,096, but every operation rewrites the session row with all results in the window.
   */
  public static final int OUTSTANDING_MAX = 32;

  private final long id;
  private final long firstSeq;
  private final long renewAtNanos;
  private final long retireAtNanos;

  /** By shard; null for one that was not written to. */
  private Sequence[] sequences = new Sequence[0];

  /**
   * @param firstSeq the number of the first operation in each shard
   * @param renewAtNanos when the client should open a new session
   * @param retireAtNanos when new calls must stop using this session
   */
  Session(long id, long firstSeq, long renewAtNanos, long retireAtNanos) {
    this.id = id;
    this.firstSeq = firstSeq;
    this.renewAtNanos = renewAtNanos;
    this.retireAtNanos = retireAtNanos;
  }

  boolean needsRenewal(long nowNanos) {
    return nowNanos - renewAtNanos >= 0;
  }

  boolean isRetired(long nowNanos) {
    return nowNanos - retireAtNanos >= 0;
  }

  boolean hasCapacity(int shard) {
    return sequence(shard).outstanding() < OUTSTANDING_MAX;
  }

  /** The next sequence number for {@code shard}, whose window must not be full. */
  public long begin(int shard) {
    return sequence(shard).begin();
  }

  /** The caller of this operation has its final answer: no retry will ever be sent. */
  public void end(int shard, long seq) {
    sequence(shard).end(seq);
  }

  /** The operation id for the wire, with the current {@code firstIncomplete}. */
  public OpId opId(int shard, long seq) {
    long first = sequence(shard).firstIncomplete();
    return OpId.newBuilder().setSession(id).setSeq(seq).setFirstIncomplete(first).build();
  }

  private Sequence sequence(int shard) {
    if (shard >= sequences.length) {
      sequences = Arrays.copyOf(sequences, Math.max(1, 2 * Integer.highestOneBit(shard)));
    }
    if (sequences[shard] == null) {
      sequences[shard] = new Sequence(firstSeq);
    }
    return sequences[shard];
  }
}
