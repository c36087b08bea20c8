package io.flotilla.client.session;

import io.flotilla.base.check.Check;

/** Tracks the incomplete operations of one session in one shard. Owned by the loop. */
final class Sequence {
  /** One bit for each number from the first incomplete to the last, at the number modulo 64. */
  private long incomplete;

  private long first;
  private long last;

  Sequence(long first) {
    this.first = first;
    this.last = first - 1;
  }

  /** The count of numbers from the first incomplete one to the newest, inclusive. */
  int outstanding() {
    return (int) (last - first + 1);
  }

  /** The lowest number without a final answer; the next one to be given if there is none. */
  long firstIncomplete() {
    return first;
  }

  long begin() {
    Check.that(outstanding() < Session.OUTSTANDING_MAX, "too many outstanding operations");
    last++;
    incomplete |= 1L << last;
    return last;
  }

  /** Completes {@code seq} and advances the first incomplete number. */
  void end(long seq) {
    Check.that(seq <= last, "%d was not begun", seq);
    if (seq < first) {
      return;
    }
    incomplete &= ~(1L << seq);
    while (first <= last && (incomplete & (1L << first)) == 0) {
      first++;
    }
  }
}
