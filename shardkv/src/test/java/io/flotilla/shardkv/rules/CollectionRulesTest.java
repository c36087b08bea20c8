package io.flotilla.shardkv.rules;

import static io.flotilla.shardkv.rules.TestGroup.SHARD;
import static io.flotilla.shardkv.rules.TestGroup.answered;
import static io.flotilla.shardkv.rules.TestGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.PageKey;
import io.flotilla.shardkv.digest.EffectChain;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Answer.Kind;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.Lock;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.command.PieceCursor;
import io.flotilla.shardkv.rules.command.RequestedLifetime;
import io.flotilla.shardkv.rules.command.ReservedStep;
import io.flotilla.shardkv.rules.command.Step;
import io.flotilla.shardkv.rules.command.TransactionId;
import io.flotilla.shardkv.rules.command.Verdict;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Heads and pages in one group. Each command passes through its encoding, as in the log. */
final class CollectionRulesTest {
  private static final ByteString HEAD = bytes("head");
  private static final TimeBounds NOW = new TimeBounds(100, 100);
  private static final Change PUT = new Change.Put(bytes("1"));
  private static final Change KEEP = new Change.Replace(OptionalLong.empty(), bytes("2"));
  private static final Change TIMED =
      new Change.PutWith(NOW, RequestedLifetime.until(900), bytes("3"));
  private static final List<Change> OF_STRINGS =
      List.of(new Change.Append(bytes("1")), new Change.Increment(1));

  private TestGroup group = TestGroup.serving(1);
  private long seq;

  @Test
  void everyKindOfPutGivesItsOwnTypeAndATouchKeepsIt() throws Exception {
    for (Change put : List.of(TIMED, KEEP, PUT)) {
      Lifetime end = put == PUT ? Lifetime.FOREVER : Lifetime.until(900);
      decide(typed(HEAD, put));
      assertThat(lifetime(HEAD)).isEqualTo(end.ofCollection(true));
      decide(plain(put));
      assertThat(lifetime(HEAD)).isEqualTo(end);
      decide(plain(put), typed(HEAD, KEEP));
      assertThat(lifetime(HEAD)).isEqualTo(end.ofCollection(true));
      group.apply(0, 0, 0, "head", put);
      assertThat(lifetime(HEAD)).isEqualTo(end);
    }
    decide(typed(HEAD, PUT));
    group.apply(
        0, 0, 0, "head", new Change.Touch(NOW, RequestedLifetime.until(700), OptionalLong.empty()));
    assertThat(lifetime(HEAD)).isEqualTo(Lifetime.until(700).ofCollection(true));
  }

  @Test
  void aHeadTakesNoAppendAndNoIncrement() {
    KvResult refused = answered(Kind.WRONG_TYPE);
    for (Change change : OF_STRINGS) {
      assertThat(decide(typed(HEAD, PUT), plain(change))).isEqualTo(refused);
      decide(typed(HEAD, PUT));

      assertThat(group.apply(0, 0, 0, "head", change)).isEqualTo(refused);
      assertThat(decide(plain(change))).isEqualTo(refused);
      assertThat(group.value("head")).contains("1");
      assertThat(decide(plain(KEEP), plain(change))).isEqualTo(answered(Kind.TOOK_THEN));
    }
  }

  @Test
  void aHeadTakesNoPutWhoseConditionHolds() {
    decide(typed(HEAD, PUT));

    for (Change change :
        List.of(
            new Change.CompareAndSet(Optional.of(bytes("1")), HEAD),
            new Change.PutIfVersion(1, HEAD),
            new Change.Replace(OptionalLong.of(1), HEAD),
            new Change.PutWith(NOW, RequestedLifetime.until(900), OptionalLong.of(1), HEAD))) {
      assertThat(group.apply(0, 0, 0, "head", change)).isEqualTo(answered(Kind.WRONG_TYPE));
    }
    assertThat(group.apply(0, 0, 0, "head", new Change.PutIfVersion(0, HEAD)))
        .isEqualTo(new KvResult.Answered(new Answer(Kind.NOT_STORED, 1)));
    assertThat(group.value("head")).contains("1");
  }

  @Test
  void rowsAndLocksKeepTheirTypeInAMove() throws Exception {
    ByteString page = new PageKey(bytes("k".repeat(KeyLimits.KEY_BYTES_MAX)), 1, 1).bytes();
    decide(typed(HEAD, TIMED));
    OpId id = nextId();
    KvResult lock = apply(new KvCommand.Prepare(SHARD, SHARD + 1, id, 1, part(typed(page, PUT))));
    TestGroup next = new TestGroup(2);
    group.sendTo(next, 2, 2);
    next.activate(2, 2);
    group = next;

    Lock.Id lockId = new Lock.Id(SHARD, TransactionId.of(SHARD + 1, id));
    Verdict verdict = new Verdict(Branch.THEN, ((KvResult.Prepared) lock).ticket());
    apply(new KvCommand.Settle(List.of(new Step.Resolve(lockId, verdict))));

    assertThat(lifetime(HEAD)).isEqualTo(Lifetime.until(900).ofCollection(true));
    assertThat(lifetime(page)).isEqualTo(Lifetime.FOREVER.ofCollection(true));
  }

  @Test
  void thePieceOfAMoveKeepsTheTypeInTheLog() {
    Row head = Row.of(HEAD, 1, Lifetime.FOREVER.ofCollection(true));
    KvCommand piece =
        new KvCommand.Piece(
            group.stamp(2, 2),
            ByteString.EMPTY,
            PieceCursor.START.encode(),
            List.of(new KvCommand.MovedRow(KvCommand.MovedRow.Kind.DATA, HEAD, head)),
            Optional.empty());

    assertThat(KvCommandCodec.decode(KvCommandCodec.encode(piece))).contains(piece);
  }

  @Test
  void aRewriteOfItsDeadlineKeepsAHead() throws Exception {
    KvResult granted =
        group.apply(0, 0, 0, "head", new Change.Grant(NOW, RequestedLifetime.ofTtl(500)));
    long lease = ((KvResult.Answered) granted).answer().version();
    decide(
        typed(HEAD, new Change.PutWith(NOW, RequestedLifetime.ofLease(lease, HEAD), bytes("1"))));
    for (ReservedStep step :
        List.of(
            new ReservedStep.Reserve(Reservation.Use.DEMOTED, 0, 0, Optional.empty()),
            new ReservedStep.EndLeases(true))) {
      apply(new KvCommand.Reserved(SHARD, nextId(), 1, step));
    }

    assertThat(lifetime(HEAD)).isEqualTo(Lifetime.until(600).writtenAt(1).ofCollection(true));
  }

  @Test
  void aRangeDeleteRemovesHeadsAndJumpsOverPages() {
    decide(typed(HEAD, PUT), typed(PageKey.END, PUT));
    for (int number = 1; number <= 5; number++) {
      decide(typed(new PageKey(HEAD, 1, number).bytes(), PUT));
    }

    assertThat(deleteFrom(ByteString.EMPTY))
        .isEqualTo(new KvResult.Stepped(new Answer(Kind.RANGE_GOES_ON, 1), PageKey.END));
    assertThat(deleteFrom(PageKey.END))
        .isEqualTo(new KvResult.Stepped(new Answer(Kind.RANGE_ENDED, 1), ByteString.EMPTY));
    assertThat(group.state().tally().rows()).isEqualTo(5);
  }

  @Test
  void theHashOfARowDependsOnItsType() {
    EffectChain string = new EffectChain(0);
    EffectChain head = new EffectChain(0);
    string.mix(Lifetime.FOREVER);
    head.mix(Lifetime.FOREVER.ofCollection(true));

    assertThat(head.value()).isNotEqualTo(string.value());
  }

  private KvResult deleteFrom(ByteString from) {
    KeyRange range = new KeyRange(from, ByteString.EMPTY);
    return apply(new KvCommand.DeleteRange(SHARD, nextId(), range, 3, Long.MAX_VALUE, true));
  }

  private KvResult decide(Part.Write... writes) {
    return apply(
        new KvCommand.Decide(
            SHARD, nextId(), part(writes), List.of(), Branch.THEN, List.of(), true));
  }

  private KvResult apply(KvCommand command) {
    KvCommand dated = new KvCommand.Dated(NOW, command);
    return group.apply(KvCommandCodec.decode(KvCommandCodec.encode(dated)).orElseThrow());
  }

  private Lifetime lifetime(ByteString key) throws StoreDamage {
    return group
        .rows
        .get(group.state().namespace(SHARD), RowKind.DATA, key)
        .orElseThrow()
        .lifetime();
  }

  private OpId nextId() {
    return new OpId(TestGroup.EARLY, ++seq, 1);
  }

  private static Part part(Part.Write... writes) {
    return new Part(List.of(), List.of(writes), List.of(), List.of());
  }

  private static Part.Write typed(ByteString key, Change change) {
    return new Part.Write(new Part.Key(SHARD, key), change, true);
  }

  private static Part.Write plain(Change change) {
    return new Part.Write(new Part.Key(SHARD, HEAD), change);
  }
}
