package io.flotilla.shardkv.rules;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.shardkv.rules.TransactionModel.Event;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the real rules of transactions in every interleaving. {@link TransactionScript#parse}
 * explains the words.
 */
@Tag("slow")
class TransactionModelTest {
  @Test
  void twoWritersOfTheSameKeysTakeEffectOnceAndInOneOrder() {
    holds(List.of("+0 +1 p0", "+0 +1 p0"));
  }

  @Test
  void comparedKeysAllowNoWriteSkew() {
    holds(List.of("?0 +1 p0", "?1 +0 p0"));
  }

  @Test
  void aPlainWriteRespectsComparesReadsAndBothBranches() {
    holds(List.of("?0 +1 !1 p0"), Event.WRITER);
    holds(List.of("r0 +1 p0"), Event.WRITER);
    holds(List.of("?1 !0 p0", "+1"), Event.WRITER);
  }

  @Test
  void aLockThatChangesNothingMayBeTakenAgain() {
    holds(List.of("-0 +1 p0"), Event.WRITER, Event.MOVE_0);
  }

  @Test
  void valuesReadAtHomeAreCurrentWithOrWithoutALock() {
    holds(List.of("+0 r1 +1 p0 p1", "r1 +1"));
  }

  @Test
  void bothShardsMayMoveAtOnce() {
    holds(List.of("+0 +1 p0"), Event.MOVE_0, Event.MOVE_1);
  }

  @Test
  void aShardMayLeaveTheGroupOfItsHome() {
    holds(List.of("+0 +1 +2 p0"), Event.MOVE_1);
  }

  @Test
  void aDecisionStaysUntilAllParticipantsHaveIt() {
    holds(List.of("+0 +1 +2 p0 p1"), Event.MOVE_1);
  }

  @Test
  void aSessionMayExpireOrGoOnAtAnyTime() {
    holds(List.of("+0 +1 p0"), Event.EXPIRY, Event.GIVING_UP, Event.MOVE_1);
  }

  @Test
  void aReaderWithoutLocksSeesOneMoment() {
    holds(List.of("+0 +1 p0", "-0 -1 p0"), Event.READER);
  }

  @Test
  void aCutIsTheSingleCopyAtOneMomentOfItsCall() {
    holds(List.of("+0 +1 p0"), Event.CUTS, Event.WRITER, Event.MOVE_1);
    holds(List.of("+0 ?1 p0", "+1"), Event.CUTS, Event.MOVE_1);
    holds(List.of("+0 +1 +2 p0 p1"), Event.CUTS, Event.MOVE_1);
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void aCutNeedsEachOfItsRules(TransactionCuts.Flaw flaw) {
    TransactionModel model =
        new TransactionModel(List.of("+0 ?1 p0", "+1"), List.of(Event.CUTS, Event.MOVE_1), flaw);
    assertThatThrownBy(model::search).hasMessageContaining("a cut is not the single copy");
  }

  @Test
  @EnabledIfSystemProperty(named = "flotilla.largeModel", matches = "true")
  void largerWorldsHold() {
    holds(List.of("+0 +1 p0", "?0 +0 +1 p0"), Event.MOVE_0, Event.MOVE_1);
    holds(List.of("?0 +0 +1 !1 p0", "+0 +1 p0"), Event.MOVE_0, Event.EXPIRY);
    holds(List.of("?0 +0 +1 !1 p0", "+0 +1 p0"), Event.MOVE_1, Event.EXPIRY);
  }

  private static void holds(List<String> transactions, Event... events) {
    int states = new TransactionModel(transactions, List.of(events)).search();
    System.out.println(transactions + " " + List.of(events) + ": " + states + " states");
  }
}
