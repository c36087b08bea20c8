package io.flotilla.shardkv.rules;

import static io.flotilla.shardkv.rules.TestGroup.EARLY;
import static io.flotilla.shardkv.rules.TestGroup.SHARD;
import static io.flotilla.shardkv.rules.TestGroup.answered;
import static io.flotilla.shardkv.rules.TestGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.Decision;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.Lock;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.command.Report;
import io.flotilla.shardkv.rules.command.RequestId;
import io.flotilla.shardkv.rules.command.RequestedLifetime;
import io.flotilla.shardkv.rules.command.Step;
import io.flotilla.shardkv.rules.command.TransactionId;
import io.flotilla.shardkv.rules.command.Verdict;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions at the limits, which the model does not reach. */
class DecisionRulesTest {
  private static final Part.Key KEY = new Part.Key(SHARD, bytes("key"));

  private final TestGroup group = TestGroup.serving(1);

  @Test
  void appendsThatExceedTheLimitTogetherChangeAndLockNothing() {
    group.put(0, 0, 0, "key", "x".repeat(KeyLimits.VALUE_BYTES_MAX - 1));
    Part.Write append = new Part.Write(KEY, new Change.Append(bytes("y")));
    Part twice = new Part(List.of(), List.of(append, append), List.of(), List.of());
    assertThat(group.apply(new KvCommand.Prepare(SHARD, 9, id(1), 1, twice)))
        .isEqualTo(answered(Answer.Kind.VALUE_LIMIT));
    assertThat(group.apply(decide(1, twice))).isEqualTo(answered(Answer.Kind.VALUE_LIMIT));
    assertThat(group.put(0, 0, 0, "key", "")).isEqualTo(TestGroup.written(2));
  }

  @Test
  void aDecideResolvesTheLocksOfItsOwnGroupInTheSameEntry() {
    Part put =
        new Part(
            List.of(),
            List.of(new Part.Write(KEY, new Change.Put(bytes("v")))),
            List.of(),
            List.of());
    KvResult.Prepared vote =
        (KvResult.Prepared) group.apply(new KvCommand.Prepare(SHARD, SHARD, id(1), 1, put));
    group.apply(
        new KvCommand.Decide(
            SHARD,
            id(1),
            Part.EMPTY,
            List.of(),
            Branch.THEN,
            List.of(new Decision.Participant(SHARD, vote.ticket())),
            true));
    assertThat(group.value("key")).contains("v");
  }

  @Test
  void aRetryGetsTheReportsOfItsFirstExecution() {
    Part part = counting(1);
    KvCommand first = decide(1, part).under(new RequestId(new OpId(EARLY + 1, 1, 1), false));
    assertThat(KvCommandCodec.decode(KvCommandCodec.encode(first))).contains(first);
    KvResult reported =
        new KvResult.Answered(
            new Answer(Answer.Kind.REPORTED, 0, List.of(new Report(1, Long.MIN_VALUE))));

    assertThat(group.apply(first)).isEqualTo(reported);
    group.put(0, 0, 0, "0", "other");

    assertThat(group.apply(first)).isEqualTo(reported);
    assertThat(group.apply(decide(2, part).under(new RequestId(new OpId(EARLY + 1, 1, 1), false))))
        .isEqualTo(reported);
  }

  @Test
  @Tag("slow")
  void aSessionFullOfReportsTakesOnlyTheCallThatTheOthersWaitBehind() {
    LongFunction<KvResult> call =
        seq -> {
          IntStream.range(0, 128).forEach(key -> group.put(0, 0, 0, "" + key, "0"));
          return group.apply(
              new KvCommand.Decide(
                  SHARD,
                  new OpId(EARLY, seq, 1),
                  counting(128),
                  List.of(),
                  Branch.THEN,
                  List.of(),
                  true));
        };

    long refused =
        LongStream.range(2, 400)
            .filter(seq -> call.apply(seq) instanceof KvResult.Refused)
            .findFirst()
            .orElseThrow();

    assertThat(refused).isBetween(100L, 200L);
    assertThat(call.apply(1)).isInstanceOf(KvResult.Answered.class);
    assertThat(group.put(EARLY, refused, refused, "key", "")).isInstanceOf(KvResult.Answered.class);
  }

  private static Part counting(int count) {
    List<Part.Key> keys =
        IntStream.range(0, count).mapToObj(key -> new Part.Key(SHARD, bytes("" + key))).toList();
    List<Part.Write> then =
        keys.stream()
            .map(key -> new Part.Write(key, new Change.Increment(Long.MIN_VALUE)))
            .toList();
    return new Part(List.of(), then, List.of(), List.of(), List.of(), keys);
  }

  @Test
  void triesUnderOneRequestIdTakeEffectOnceUnlessTheyShareItsSession() {
    Part.Write append = new Part.Write(KEY, new Change.Append(bytes("y")));
    Part part = new Part(List.of(), List.of(append), List.of(), List.of());
    RequestId request = new RequestId(new OpId(EARLY + 1, 1, 1), false);
    for (long seq = 1; seq <= 2; seq++) {
      KvCommand command = decide(seq, part).under(request);
      assertThat(KvCommandCodec.decode(KvCommandCodec.encode(command))).contains(command);
      assertThat(group.apply(command)).isEqualTo(answered(Answer.Kind.TOOK_THEN));
    }
    assertThat(group.apply(decide(3, part).under(new RequestId(id(4), false))))
        .isEqualTo(new KvResult.Refused(KvResult.Reason.MALFORMED));
    assertThat(group.value("key")).contains("y");
  }

  @Test
  void aLookIsNotDisturbedByReadersOrByOtherKeys() throws StoreDamage {
    Part read = new Part(List.of(), List.of(), List.of(), List.of(KEY));
    group.put(0, 0, 0, "key", "v");
    PartRules.Look first = look(read).orElseThrow();
    group.put(0, 0, 0, "other", "v");
    group.apply(new KvCommand.Prepare(SHARD, 9, id(1), 1, read));
    assertThat(look(read)).contains(first);
  }

  @Test
  void aLockedPutKeepsItsLeaseAndItsRoomInIt() {
    KvResult granted =
        timed("key", new Change.Grant(new TimeBounds(5, 6), RequestedLifetime.ofTtl(100)));
    RequestedLifetime lease =
        RequestedLifetime.ofLease(((KvResult.Answered) granted).answer().version(), KEY.bytes());
    Change put = new Change.PutWith(new TimeBounds(5, 6), lease, bytes("v"));
    for (int i = 1; i < ExpiryLimits.LEASE_KEYS_MAX; i++) {
      timed("key" + i, put);
    }
    Part part = new Part(List.of(), List.of(new Part.Write(KEY, put)), List.of(), List.of());
    assertThat(group.apply(new KvCommand.Prepare(SHARD, 9, id(1), 1, part)))
        .isInstanceOf(KvResult.Prepared.class);
    assertThat(timed("one more", put)).isEqualTo(answered(Answer.Kind.LEASE_FULL));
    assertThat(timed("key", new Change.Revoke(new TimeBounds(5, 6), lease)))
        .isEqualTo(TestGroup.refused(KvResult.Reason.BUSY));
  }

  @Test
  void anEndIsRecordedEvenIfTheSessionTableIsFull() {
    group.states.countSessions(SHARD, (int) Limits.SESSION_ROWS_MAX);
    group.apply(new KvCommand.Settle(List.of(new Step.End(SHARD, id(1), 0))));
    assertThat(group.apply(decide(1, Part.EMPTY))).isEqualTo(answered(Answer.Kind.ABORTED));
  }

  @Test
  void decisionsAreBoundedUntilOneIsForgotten() {
    for (int seq = 1; seq <= Limits.DECISIONS_MAX; seq++) {
      group.apply(decide(seq, Part.EMPTY));
    }
    KvCommand more = decide(Limits.DECISIONS_MAX + 1, Part.EMPTY);
    assertThat(group.apply(more)).isEqualTo(TestGroup.refused(KvResult.Reason.TRANSACTIONS_FULL));
    group.apply(new KvCommand.Settle(List.of(new Step.Forget(TransactionId.of(SHARD, id(1))))));
    assertThat(group.apply(more)).isEqualTo(answered(Answer.Kind.TOOK_THEN));
  }

  @Test
  void commandsSurviveTheLogAndDamagedOnesDoNotThrow() {
    Part part =
        new Part(
            List.of(
                new Part.Exists(KEY),
                new Part.HasValue(KEY, bytes("v")),
                new Part.HasVersion(KEY, 300)),
            List.of(new Part.Write(KEY, new Change.Put(bytes("v")))),
            List.of(
                new Part.Write(KEY, new Change.Delete()),
                new Part.Write(
                    KEY,
                    new Change.PutWith(
                        new TimeBounds(5, 6), RequestedLifetime.ofTtl(7), bytes("t")))),
            List.of());
    TransactionId transaction = TransactionId.of(SHARD, id(1));
    List<Step> steps =
        List.of(
            new Step.End(SHARD, id(1), 0),
            new Step.Resolve(new Lock.Id(SHARD, transaction), Verdict.RELEASE),
            new Step.Forget(transaction));
    for (KvCommand command :
        List.of(
            decide(1, part),
            new KvCommand.Prepare(SHARD, 9, id(1), 1, part),
            new KvCommand.Settle(steps))) {
      ByteString whole = KvCommandCodec.encode(command);
      assertThat(KvCommandCodec.decode(whole)).contains(command);
      for (int bit = 0; bit < 8 * whole.size(); bit++) {
        assertThat(KvCommandCodec.decode(whole.substring(0, bit / 8))).isEmpty();
        byte[] damaged = whole.toByteArray();
        damaged[bit / 8] ^= (byte) (1 << bit % 8);
        KvCommandCodec.decode(ByteString.copyFrom(damaged)).ifPresent(TestGroup.serving(1)::apply);
      }
    }
  }

  private KvResult timed(String key, Change change) {
    return group.apply(0, 0, 0, key, change);
  }

  private Optional<PartRules.Look> look(Part part) throws StoreDamage {
    return new GroupRules(group.states, group.rows, MoveSizes.DEFAULT, KeyListener.NONE)
        .parts()
        .look(part);
  }

  private static KvCommand.Decide decide(long seq, Part part) {
    return new KvCommand.Decide(
        SHARD,
        id(seq),
        part,
        List.of(),
        Branch.THEN,
        List.of(new Decision.Participant(0, 0)),
        true);
  }

  private static OpId id(long seq) {
    return new OpId(EARLY, seq, seq);
  }
}
