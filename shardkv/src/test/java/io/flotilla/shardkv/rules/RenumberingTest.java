package io.flotilla.shardkv.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Answer.Kind;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A recovery renumbers uncommitted versions, and no other number that looks like one. */
final class RenumberingTest {
  private static final long LEASE = 1_800_000_000_000L;

  private final Renumbering versions = new Renumbering(7, 2, 1_000);

  @Test
  void onlyVersionsAboveTheCommittedCounterChange() {
    assertThat(LongStream.of(0, 7, 8, 9).map(versions::of)).containsExactly(0L, 7L, 1_001L, 1_002L);
    assertThat(versions.counter()).isEqualTo(1_002);
  }

  @Test
  void sumsLeaseIdsAndLeaseRowsStay() {
    ByteString session = sessionWith(8).encode();

    assertThat(versions.ofSessionTable(SessionRows.key(1), session))
        .isEqualTo(sessionWith(1_001).encode());
    assertThat(versions.ofSessionTable(LeaseRows.rowKey(LEASE), session)).isEqualTo(session);
  }

  private static SessionRow sessionWith(long version) {
    return SessionRow.NEW
        .record(0, 0, new Answer(Kind.STORED, version), 0)
        .record(0, 1, new Answer(Kind.INCREMENTED, 8), 0)
        .record(0, 2, new Answer(Kind.STORED, LEASE), 0);
  }
}
