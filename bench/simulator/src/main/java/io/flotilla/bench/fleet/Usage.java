package io.flotilla.bench.fleet;

/** What one process has used. Calls are unary, and count for both ends; streams are not counted. */
final class Usage {
  long calls;

  /** Of requests and responses, without headers. */
  long callBytes;

  /** Of the responses that other processes have sent it. */
  long fetchedBytes;

  /** Raft frames sent. */
  long frames;

  long cpuNanos;
  long longestTaskNanos;

  void call(int requestBytes) {
    calls++;
    callBytes += requestBytes;
  }

  void task(long nanos) {
    cpuNanos += nanos;
    longestTaskNanos = Math.max(longestTaskNanos, nanos);
  }
}
