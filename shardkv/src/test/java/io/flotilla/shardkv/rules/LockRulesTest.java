package io.flotilla.shardkv.rules;

import static io.flotilla.shardkv.rules.TestGroup.SHARD;
import static io.flotilla.shardkv.rules.TestGroup.answered;
import static io.flotilla.shardkv.rules.TestGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.Decision;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.command.RequestedLifetime;
import io.flotilla.shardkv.rules.command.Step;
import io.flotilla.shardkv.rules.command.Verdict;
import io.flotilla.shardkv.rules.state.TimeBounds;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a prepare checks and locks, and what becomes of locks and decisions. */
final class LockRulesTest {
  private static final Part.Key KEY = key("k");
  private static final ByteString LARGEST =
      ByteString.copyFrom(new byte[KeyLimits.VALUE_BYTES_MAX]);

  private final TestGroup group = TestGroup.serving(1);

  @Test
  void prepareChecksTheBranchThatItDoesNotExpect() {
    group.put(0, 0, 0, "k", "v");
    Part.Write tooLong = new Part.Write(KEY, new Change.Append(LARGEST));

    assertThat(group.apply(prepare(1, new Part(List.of(), List.of(), List.of(tooLong), List.of()))))
        .isEqualTo(answered(Answer.Kind.VALUE_LIMIT));
  }

  @Test
  void falseCompareLeavesTheWritesOfThenUnlocked() {
    Part part =
        new Part(List.of(new Part.Exists(key("absent"))), put(KEY).then(), List.of(), List.of());

    group.apply(prepare(1, part));

    assertThat(group.put(0, 0, 0, "k", "v")).isEqualTo(TestGroup.written(1));
  }

  @Test
  void readsThatFitNoAnswerTakeNoLock() {
    group.apply(0, 0, 0, "k", new Change.Put(LARGEST));
    group.put(0, 0, 0, "more", "v");
    Part reads = new Part(List.of(), List.of(), List.of(), List.of(KEY, key("more")));

    assertThat(group.apply(prepare(1, reads)))
        .isEqualTo(TestGroup.refused(KvResult.Reason.READ_LIMIT));
    assertThat(group.transactions().isEmpty()).isTrue();
  }

  @Test
  void prepareWithAKnownIdAndOtherKeysGetsNoVote() {
    group.apply(prepare(1, put(KEY)));

    assertThat(group.apply(prepare(1, put(key("other")))))
        .isEqualTo(TestGroup.refused(KvResult.Reason.MALFORMED));
  }

  @Test
  void failedDecideFreesItsLocksAtOnce() {
    KvCommand.Prepare prepare = prepare(1, put(KEY));
    long ticket = ((KvResult.Prepared) group.apply(prepare)).ticket();

    group.apply(decide(1, Branch.NONE, new Decision.Participant(SHARD, ticket)));

    assertThat(group.transactions().isEmpty()).isTrue();
    assertThat(group.value("k")).isEmpty();
  }

  @Test
  void shardThatLeavesAndReturnsCountsOnlyTheLocksThatItBrings() {
    List<KvCommand.Prepare> large =
        IntStream.rangeClosed(1, 4).mapToObj(i -> prepare(i, put(key("k" + i)))).toList();
    large.forEach(group::apply);
    group.apply(decide(9, Branch.THEN, new Decision.Participant(SHARD + 1, 0)));
    TestGroup other = new TestGroup(2);

    move(group, other, 2);
    assertThat(group.transactions().isEmpty()).isTrue();
    assertThat(other.transactions().arrivals()).isEqualTo(4);
    for (KvCommand.Prepare each : large) {
      other.apply(new KvCommand.Settle(List.of(new Step.Resolve(each.lock(), Verdict.RELEASE))));
    }
    move(other, group, 3);

    assertThat(group.apply(prepare(5, put(KEY)))).isInstanceOf(KvResult.Prepared.class);
  }

  @Test
  void portionsMoveWithTheirShardAndAreAppliedOnce() {
    KvCommand.Prepare outline = outline(1, "a", "b");
    long ticket = ((KvResult.Prepared) group.apply(outline)).ticket();
    group.apply(portion(1, 2, append("a")));
    TestGroup other = new TestGroup(2);
    move(group, other, 2);

    assertThat(other.apply(portion(1, 3, append("b")))).isInstanceOf(KvResult.Prepared.class);
    assertThat(other.apply(portion(1, 2, append("a")))).isInstanceOf(KvResult.Prepared.class);
    other.apply(portion(1, 4, Part.EMPTY));
    assertThat(other.apply(outline)).isInstanceOf(KvResult.Prepared.class);
    other.apply(decide(1, Branch.THEN, new Decision.Participant(SHARD, ticket)));

    assertThat(other.value("a")).contains("a");
    assertThat(other.value("b")).contains("b");
    assertThat(other.apply(portion(1, 2, append("a"))))
        .isEqualTo(TestGroup.refused(KvResult.Reason.LOCK_GONE));
    move(other, group, 3);
    assertThat(group.transactions().isEmpty()).isTrue();
  }

  @Test
  void aLockThatHasLostItsLastPortionsWritesNothing() {
    long ticket = ((KvResult.Prepared) group.apply(outline(1, "a", "b"))).ticket();
    group.apply(portion(1, 2, append("a")));
    group.apply(decide(1, Branch.THEN, new Decision.Participant(SHARD, ticket)));

    assertThat(group.value("a")).isEmpty();
    assertThat(group.transactions().isEmpty()).isTrue();
  }

  @Test
  void aPutInAPortionKeepsItsLease() {
    TimeBounds now = new TimeBounds(5, 6);
    KvResult granted =
        group.apply(0, 0, 0, "k", new Change.Grant(now, RequestedLifetime.ofTtl(100)));
    RequestedLifetime lease =
        RequestedLifetime.ofLease(((KvResult.Answered) granted).answer().version(), KEY.bytes());
    Part.Write put = new Part.Write(key("a"), new Change.PutWith(now, lease, bytes("v")));
    group.apply(outline(1, "a"));
    group.apply(portion(1, 2, new Part(List.of(), List.of(put), List.of(), List.of())));

    assertThat(group.apply(0, 0, 0, "k", new Change.Revoke(now, lease)))
        .isEqualTo(TestGroup.refused(KvResult.Reason.BUSY));
  }

  @Test
  void aPortionNeedsItsTurnAndLockedKeysOfItsOwn() {
    group.apply(outline(1, "a", "b"));
    group.apply(portion(1, 2, append("a")));

    assertThat(group.apply(portion(1, 4, append("b"))))
        .isEqualTo(TestGroup.refused(KvResult.Reason.LOCK_GONE));
    for (String name : List.of("a", "unlocked")) {
      assertThat(group.apply(portion(1, 3, append(name))))
          .isEqualTo(TestGroup.refused(KvResult.Reason.MALFORMED));
    }
  }

  @Test
  void inAFullShardOnlyTheLargestLockGrowsAndNotWithoutEnd() {
    KvResult full = TestGroup.refused(KvResult.Reason.TRANSACTIONS_FULL);
    group.apply(outline(1, IntStream.range(2, 15).mapToObj(i -> "k" + i).toArray(String[]::new)));
    group.apply(outline(2, "k"));
    for (int i = 2; i < 14; i++) {
      assertThat(group.apply(portion(1, i, put(key("k" + i)))))
          .isInstanceOf(KvResult.Prepared.class);
    }

    assertThat(group.apply(portion(1, 14, put(key("k14"))))).isEqualTo(full);
    assertThat(group.apply(portion(2, 2, put(KEY)))).isEqualTo(full);
    assertThat(group.apply(prepare(3, append("other")))).isInstanceOf(KvResult.Prepared.class);
    group.apply(decide(1, Branch.NONE, new Decision.Participant(SHARD, 0)));
    assertThat(group.apply(portion(2, 2, put(KEY)))).isInstanceOf(KvResult.Prepared.class);
  }

  private static KvCommand.Prepare outline(long seq, String... names) {
    List<Part.Write> deletes =
        Stream.of(names).map(name -> new Part.Write(key(name), new Change.Delete())).toList();
    return portion(seq, 1, new Part(List.of(), List.of(), deletes, List.of()));
  }

  private static KvCommand.Prepare portion(long seq, int number, Part part) {
    return new KvCommand.Prepare(SHARD, SHARD, new OpId(TestGroup.EARLY, seq, 1), 1, part, number);
  }

  private static Part append(String name) {
    List<Part.Write> writes = List.of(new Part.Write(key(name), new Change.Append(bytes(name))));
    return new Part(List.of(), writes, List.of(), List.of());
  }

  private static void move(TestGroup from, TestGroup to, long epoch) {
    from.sendTo(to, epoch, epoch);
    to.activate(epoch, epoch);
    from.release(epoch, epoch, to.id.gid());
  }

  private static KvCommand.Prepare prepare(long seq, Part part) {
    return new KvCommand.Prepare(SHARD, SHARD, new OpId(TestGroup.EARLY, seq, 1), 1, part);
  }

  private static KvCommand decide(long seq, Branch votes, Decision.Participant participant) {
    OpId id = new OpId(TestGroup.EARLY, seq, 1);
    return new KvCommand.Decide(
        SHARD, id, Part.EMPTY, List.of(), votes, List.of(participant), false);
  }

  private static Part put(Part.Key key) {
    List<Part.Write> writes = List.of(new Part.Write(key, new Change.Put(LARGEST)));
    return new Part(List.of(), writes, List.of(), List.of());
  }

  private static Part.Key key(String name) {
    return new Part.Key(SHARD, bytes(name));
  }
}
