package io.flotilla.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class SessionTest {
  private static final int STEPS = 100_000;

  private final SplittableRandom random = new SplittableRandom(7);

  @Test
  void aSequenceKnowsItsFirstIncomplete() {
    Session session = new Session(1, 1, 0, 0);
    TreeSet<Long> incomplete = new TreeSet<>();
    long last = 0;
    for (int step = 0; step < STEPS; step++) {
      if (session.hasCapacity(3) && random.nextInt(100) < 52) {
        last++;
        assertThat(session.begin(3)).isEqualTo(last);
        incomplete.add(last);
      } else if (!incomplete.isEmpty()) {
        long from = incomplete.first();
        Long picked = incomplete.ceiling(from + random.nextLong(last - from + 1));
        long ended = picked == null ? from : picked;
        session.end(3, ended);
        session.end(3, ended);
        incomplete.remove(ended);
      }
      long first = incomplete.isEmpty() ? last + 1 : incomplete.first();
      assertThat(session.opId(3, 1).getFirstIncomplete()).isEqualTo(first);
      assertThat(session.hasCapacity(3)).isEqualTo(last - first + 1 < Session.OUTSTANDING_MAX);
    }
    assertThat(session.opId(4, 1).getFirstIncomplete()).isEqualTo(1);
  }
}
