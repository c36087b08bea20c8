package io.flotilla.shardkv.service.call;

/**
 * An operation that took longer than the threshold. It has no key or value, so that logs can be
 * shared.
 *
 * @param kind such as {@code put}
 * @param result {@code ok}, or the code of the refusal
 * @param traceId any text that the caller has sent; empty for none
 */
public record SlowOperation(
    String kind,
    int gid,
    int shard,
    int requestBytes,
    String result,
    Stages stages,
    String traceId) {

  /**
   * Where the time went. The stages do not overlap.
   *
   * @param queueNanos before its round started, for example parked during a move
   * @param logNanos until the round was on this node's disk, or confirmed if that came first
   * @param quorumNanos from then until a quorum had confirmed the round
   * @param applyNanos from then until the answer: applying entries and reading rows
   */
  public record Stages(long queueNanos, long logNanos, long quorumNanos, long applyNanos) {
    /** The stage in which an operation failed gets the rest of its time. */
    public static Stages of(
        long arrived, long started, long durable, long confirmed, long answered) {
      long quorumEnd = Math.min(confirmed, answered);
      long logEnd = Math.min(durable, quorumEnd);
      long queueEnd = Math.min(started, logEnd);
      return new Stages(
          queueEnd - arrived, logEnd - queueEnd, quorumEnd - logEnd, answered - quorumEnd);
    }

    /** The time from arrival to answer. */
    public long totalNanos() {
      return queueNanos + logNanos + quorumNanos + applyNanos;
    }
  }
}
