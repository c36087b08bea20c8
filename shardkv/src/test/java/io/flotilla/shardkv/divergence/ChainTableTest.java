package io.flotilla.shardkv.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.digest.ChainMarks;
import io.flotilla.shardkv.digest.ChainPoint;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChainTableTest {
  private static final List<Integer> VOTERS = List.of(1, 2, 3);

  private final ChainTable table = new ChainTable();

  @Test
  void equalChainsOfAllVotersAreUnanimous() {
    heard(1, 10, 7);
    heard(2, 10, 7);
    heard(3, 10, 7);

    assertThat(table.judge(VOTERS).isUnanimous()).isTrue();
  }

  @Test
  void chainsAtDifferentPositionsAreNotCompared() {
    heard(1, 10, 7);
    heard(2, 11, 8);
    heard(3, 12, 9);

    ChainTable.Findings findings = table.judge(VOTERS);

    assertThat(findings.isUnanimous()).isFalse();
    assertThat(findings.differing()).isEmpty();
  }

  @Test
  void replicaThatContradictsTheMajorityIsOutvoted() {
    heard(1, 10, 7);
    heard(2, 10, 666);
    heard(3, 10, 7);

    ChainTable.Findings findings = table.judge(VOTERS);

    assertThat(findings.differing()).containsExactly(2);
    assertThat(findings.outvoted()).containsEntry(2, 10L).hasSize(1);
  }

  @Test
  void majorityCountsAllVotersNotOnlyResponders() {
    heard(1, 10, 7);
    heard(2, 10, 666);

    ChainTable.Findings findings = table.judge(VOTERS);

    assertThat(findings.differing()).containsExactly(1, 2);
    assertThat(findings.outvoted()).isEmpty();
  }

  @Test
  void aPositionThatOneVoterHasNotReachedBlamesNoRightReplica() {
    heard(1, 10, 7);
    heard(2, 10, 666);
    heard(3, 10, 7);
    heard(1, 11, 8);
    heard(2, 11, 667);

    assertThat(table.judge(VOTERS).differing()).containsExactly(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 50, 400, 3_000, 20_000})
  void replicasAtDifferentIndexesShareARecentMark(int lag) {
    long behind = 100_003;
    table.add(1, marksUpTo(behind + lag, Long.MAX_VALUE));
    table.add(2, marksUpTo(behind, Long.MAX_VALUE));
    table.add(3, marksUpTo(behind, behind - lag));

    assertThat(table.judge(VOTERS).differing()).containsExactly(3);
  }

  private static List<ChainPoint> marksUpTo(long last, long wrongFrom) {
    ChainMarks marks = new ChainMarks();
    long chain = 0;
    for (long index = 1; index <= last; index++) {
      chain = index < wrongFrom ? index : -index;
      marks.passed(index, chain);
    }
    return marks.and(last, chain);
  }

  @Test
  void threeDifferentChainsOutvoteNoReplica() {
    heard(1, 10, 7);
    heard(2, 10, 8);
    heard(3, 10, 9);

    assertThat(table.judge(VOTERS).differing()).containsExactly(1, 2, 3);
    assertThat(table.judge(VOTERS).outvoted()).isEmpty();
  }

  @Test
  void aLearnerIsJudgedAndHasNoVote() {
    heard(1, 10, 7);
    heard(2, 10, 7);
    heard(4, 10, 666);

    assertThat(table.judge(VOTERS).outvoted()).containsOnlyKeys(4);
    assertThat(table.judge(List.of(1, 2, 3, 5)).outvoted()).isEmpty();
  }

  @Test
  void aNodeThatDoesNotNameItsSnapshotOutvotesNobody() {
    heard(1, 10, 7);
    heard(2, 10, 666);
    heard(3, 10, 666);
    table.addSnapshot(2, OptionalLong.of(0), Map.of());
    assertThat(table.judge(VOTERS).outvoted()).containsOnlyKeys(1);

    table.addSnapshot(3, OptionalLong.empty(), Map.of());
    assertThat(table.judge(VOTERS).outvoted()).isEmpty();
  }

  private void heard(int node, long place, long chain) {
    table.add(node, List.of(new ChainPoint(place, chain)));
  }
}
