package io.flotilla.shardkv.digest;

import static io.flotilla.shardkv.rules.TestGroup.EARLY;
import static io.flotilla.shardkv.rules.TestGroup.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.TestGroup;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DigestRunTest {
  private static final String LARGE = "x".repeat(100_000);

  private final TestGroup one = TestGroup.serving(1);
  private final TestGroup other = TestGroup.serving(1);

  @Test
  void equalReplicasHaveEqualDigests() {
    fill(one, 40);
    fill(other, 40);

    List<ByteString> steps = read(one, new DigestRun(5));

    assertThat(steps).hasSizeBetween(4, 8);
    assertThat(sums(one)).isEqualTo(sums(other)).contains("40 rows, 1 sessions");
  }

  @Test
  void digestCoversRowsSessionsAndCounters() {
    fill(one, 3);
    fill(other, 3);
    String before = sums(one);
    other.rows.put(
        other.state().namespace(SHARD),
        RowKind.DATA,
        TestGroup.bytes("k1"),
        Row.of(TestGroup.bytes("forged"), 1));
    assertThat(sums(other)).isNotEqualTo(before);

    one.delete(EARLY, 99, 1, "absent"); // Changes only the session row.
    assertThat(sums(one)).isNotEqualTo(before);

    String sessions = sums(one);
    one.raiseFence(77);
    assertThat(sums(one)).isNotEqualTo(sessions);
  }

  @Test
  void aStepThatComesTwiceOrLateIsOnlyAnsweredAgain() {
    fill(one, 40);
    DigestRun plain = new DigestRun(1);
    List<ByteString> steps = read(one, plain);
    DigestRun repeated = new DigestRun(2);
    for (int i = 0; i < steps.size(); i++) {
      step(one, repeated, steps.get(i));
      step(one, repeated, steps.get(i));
      step(one, repeated, steps.get(i / 2));
    }
    assertThat(repeated.isDone()).isTrue();
    assertThat(repeated.isWhole()).isTrue();
    assertThat(text(repeated)).isEqualTo(text(plain));
  }

  @Test
  void aReplicaThatMissedAStepSaysSo() {
    fill(one, 40);
    List<ByteString> steps = read(one, new DigestRun(1));
    DigestRun late = new DigestRun(2);
    steps.subList(1, steps.size()).forEach(from -> step(one, late, from));
    assertThat(late.isDone()).isTrue();
    assertThat(late.isWhole()).isFalse();
  }

  @Test
  void anyBytesDecodeToAPosition() {
    fill(one, 3);
    for (String nonsense : List.of("x", "\u0000\u0000\u0000\u0007\u0009k", "\uffff\uffff\uffff")) {
      DigestRun run = new DigestRun(1);
      step(one, run, TestGroup.bytes(nonsense));
      assertThat(run.isWhole()).isFalse();
    }
  }

  private static void fill(TestGroup group, int rows) {
    for (int i = 1; i <= rows; i++) {
      group.put(EARLY, i, 1, "k" + i, LARGE + i);
    }
  }

  /** Where each step started. */
  private static List<ByteString> read(TestGroup group, DigestRun run) {
    List<ByteString> steps = new ArrayList<>();
    ByteString next = ByteString.EMPTY;
    while (!run.isDone()) {
      steps.add(next);
      next = step(group, run, next).next();
    }
    return steps;
  }

  private static String sums(TestGroup group) {
    DigestRun run = new DigestRun(3);
    read(group, run);
    return text(run);
  }

  private static String text(DigestRun run) {
    ShardSum sum = run.sums().get(SHARD);
    return String.format(
        "%x %x %x, %d rows, %d sessions",
        sum.rows(), sum.sessions(), sum.counters(), sum.rowCount(), sum.sessionCount());
  }

  private static KvResult.Digested step(TestGroup group, DigestRun run, ByteString from) {
    try {
      return run.step(group.states, group.rows, from, 1);
    } catch (StoreDamage damage) {
      throw new AssertionError(damage);
    }
  }
}
