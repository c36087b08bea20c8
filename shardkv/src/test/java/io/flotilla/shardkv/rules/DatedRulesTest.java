package io.flotilla.shardkv.rules;

import static io.flotilla.shardkv.rules.TestGroup.SHARD;
import static io.flotilla.shardkv.rules.TestGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.command.RequestedLifetime;
import io.flotilla.shardkv.rules.command.Step;
import io.flotilla.shardkv.rules.command.Verdict;
import io.flotilla.shardkv.rules.state.TimeBounds;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a date adds to a command. A command without one keeps its effect, as old logs need. */
final class DatedRulesTest {
  private static final Part.Key KEY = new Part.Key(SHARD, bytes("k"));
  private static final Part EXISTS =
      new Part(List.of(new Part.Exists(KEY)), List.of(), List.of(), List.of());
  private static final KvCommand INCREMENT =
      new KvCommand.Mutate(
          SHARD, new OpId(TestGroup.EARLY, 1, 1), KEY.bytes(), new Change.Increment(1));

  private final TestGroup group = TestGroup.serving(1);

  @Test
  void commandWithoutATimeHasNoEffectOnAKeyWithALifetime() {
    change(put(100, RequestedLifetime.ofTtl(10)));
    List<?> before = group.rows();

    assertThat(Stream.of(INCREMENT, prepare(EXISTS), decide(EXISTS)).map(each -> at(0, each)))
        .containsOnly(new KvResult.NeedsTime());
    assertThat(group.rows()).isEqualTo(before);

    at(110, INCREMENT);
    assertThat(group.value("k")).contains("1");
  }

  @Test
  void comparesFindADueKeyAbsent() {
    change(put(100, RequestedLifetime.ofTtl(10)));
    assertThat(at(109, decide(EXISTS))).isEqualTo(TestGroup.answered(Answer.Kind.TOOK_THEN));
    assertThat(at(110, decide(EXISTS))).isEqualTo(TestGroup.failedAt(KEY.bytes()));

    change(put(110, RequestedLifetime.ofTtl(10)));
    assertThat(((KvResult.Prepared) at(120, prepare(EXISTS))).vote().holds()).isFalse();
  }

  @Test
  void ttlOfALockedPutRunsFromItsLock() {
    KvCommand.Prepare prepare = prepare(writing(put(100, RequestedLifetime.ofTtl(10))));
    long ticket = ((KvResult.Prepared) at(100, prepare)).ticket();
    group.apply(new KvCommand.Reap(500, 1, List.of(SHARD), false));

    Step resolve = new Step.Resolve(prepare.lock(), new Verdict(Branch.THEN, ticket));
    at(0, new KvCommand.Settle(List.of(resolve)));

    assertThat(group.states.time(SHARD).nextDue()).isEqualTo(110);
  }

  @Test
  void branchChangesEachKeyOnce() {
    Change append = new Change.Append(bytes("+"));

    assertThat(changes(new Change.Put(bytes("x")), new Change.Delete())).isZero();
    assertThat(changes(put(100, RequestedLifetime.until(100)))).isZero();
    assertThat(changes(append, append)).isOne();
    assertThat(changes(append, append)).isOne();
    assertThat(group.value("k")).contains("++++");
    assertThat(changes(new Change.Delete(), append)).isOne();
    assertThat(group.value("k")).contains("+");
    assertThat(changes(put(100, RequestedLifetime.until(100)), append)).isOne();
    assertThat(group.value("k")).contains("+");
    assertThat(group.states.hasDeadlines()).isFalse();
    assertThat(changes(put(100, RequestedLifetime.ofTtl(10)), append)).isOne();
    assertThat(group.value("k")).contains("5+");
    assertThat(group.states.time(SHARD).nextDue()).isEqualTo(110);
    assertThat(changes(put(100, RequestedLifetime.until(100)))).isOne();
    assertThat(group.value("k")).isEmpty();
  }

  @Test
  void replaceKeepsTheLifetimeThatTheKeyHasThen() {
    Change replace = new Change.Replace(OptionalLong.empty(), bytes("7"));
    change(put(100, RequestedLifetime.ofTtl(10)));

    assertThat(changes(replace, new Change.Increment(1))).isOne();
    at(109, mutate(new Change.Replace(OptionalLong.of(1), bytes("stale"))));
    assertThat(group.value("k")).contains("8");
    at(109, mutate(replace));
    assertThat(group.value("k")).contains("7");

    at(110, mutate(new Change.Replace(OptionalLong.of(3), bytes("late"))));
    assertThat(group.value("k")).isEmpty();
  }

  private static KvCommand mutate(Change change) {
    return new KvCommand.Mutate(SHARD, OpId.NONE, KEY.bytes(), change);
  }

  @Test
  void transactionThatFindsALeaseDueRemovesItsKeys() {
    RequestedLifetime lease = grant();
    group.apply(0, 0, 0, "other", put(100, lease));

    assertThat(at(110, decide(writing(put(110, lease)))))
        .isEqualTo(TestGroup.answered(Answer.Kind.NO_LEASE));
    assertThat(group.rows()).isEmpty();
  }

  @Test
  void commandsWithoutADateKeepTheirEffect() {
    group.apply(
        decide(writing(put(100, RequestedLifetime.until(5)), new Change.Append(bytes("0")))));
    group.apply(INCREMENT);

    assertThat(group.value("k")).contains("51");
    assertThat(group.state().tally().counter()).isEqualTo(3);
  }

  @Test
  void dateThatIsCutOrNestedIsMalformed() {
    KvCommand dated = new KvCommand.Dated(new TimeBounds(100, 101), INCREMENT);
    ByteString whole = KvCommandCodec.encode(dated);

    assertThat(KvCommandCodec.decode(whole)).contains(dated);
    for (int end = 0; end < whole.size(); end++) {
      assertThat(KvCommandCodec.decode(whole.substring(0, end))).isEmpty();
    }
    assertThat(
            KvCommandCodec.decode(
                KvCommandCodec.encode(new KvCommand.Dated(TimeBounds.UNKNOWN, dated))))
        .isEmpty();
  }

  private long changes(Change... changes) {
    long before = group.state().tally().counter();
    at(100, decide(writing(changes)));
    return group.state().tally().counter() - before;
  }

  private RequestedLifetime grant() {
    KvResult granted =
        change(new Change.Grant(new TimeBounds(100, 100), RequestedLifetime.ofTtl(10)));
    return RequestedLifetime.ofLease(((KvResult.Answered) granted).answer().version(), KEY.bytes());
  }

  private KvResult change(Change change) {
    return group.apply(0, 0, 0, "k", change);
  }

  private KvResult at(long now, KvCommand command) {
    ByteString entry =
        KvCommandCodec.encode(new KvCommand.Dated(new TimeBounds(now, now), command));
    return group.apply(KvCommandCodec.decode(entry).orElseThrow());
  }

  private static Change put(long now, RequestedLifetime term) {
    return new Change.PutWith(new TimeBounds(now, now), term, bytes("5"));
  }

  private static Part writing(Change... changes) {
    List<Part.Write> writes = Stream.of(changes).map(each -> new Part.Write(KEY, each)).toList();
    return new Part(List.of(), writes, List.of(), List.of());
  }

  private static KvCommand.Prepare prepare(Part part) {
    return new KvCommand.Prepare(SHARD, SHARD + 1, new OpId(TestGroup.LATE, 1, 1), 1, part);
  }

  private static KvCommand decide(Part part) {
    return new KvCommand.Decide(SHARD, OpId.NONE, part, List.of(), Branch.THEN, List.of(), false);
  }
}
