package io.flotilla.shardkv.rules;

import static io.flotilla.shardkv.rules.TestGroup.SHARD;
import static io.flotilla.shardkv.rules.TestGroup.answered;
import static io.flotilla.shardkv.rules.TestGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.Outage;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.command.RequestedLifetime;
import io.flotilla.shardkv.rules.state.ShardTime;
import io.flotilla.shardkv.rules.state.TimeBounds;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When lifetimes start and end, and what a lease admits, alone and in transactions. */
final class LifetimeRulesTest {
  private static final TimeBounds NOW = new TimeBounds(100, 100);
  private static final KvResult THEN = answered(Answer.Kind.TOOK_THEN);

  private TestGroup group = TestGroup.serving(1);

  @Test
  void lifetimeStartsAtTheLatestTimeAndEndsByTheEarliest() {
    act("k", put(new TimeBounds(100, 150), RequestedLifetime.ofTtl(10)));
    assertThat(time().nextDue()).isEqualTo(160);

    assertThat(
            act(
                    "k",
                    new Change.Touch(
                        new TimeBounds(159, 500),
                        RequestedLifetime.ofTtl(10),
                        OptionalLong.empty()))
                .kind())
        .isEqualTo(Answer.Kind.STORED);
  }

  @Test
  void lifetimeInATransactionStartsAtTheLatestTimeOrTheShards() {
    reap(new TimeBounds(500, 500));
    decide(write("behind", NOW, RequestedLifetime.ofTtl(10)));
    assertThat(time().nextDue()).isEqualTo(510);

    reap(new TimeBounds(510, 510));
    decide(write("unsure", new TimeBounds(600, 650), RequestedLifetime.ofTtl(10)));
    assertThat(time().nextDue()).isEqualTo(660);
  }

  @Test
  void putWithALifetimeChecksItsVersion() {
    Change ifAbsent =
        new Change.PutWith(NOW, RequestedLifetime.ofTtl(10), OptionalLong.of(0), bytes("1"));

    assertThat(act("k", ifAbsent)).isEqualTo(new Answer(Answer.Kind.STORED, 1));
    assertThat(act("k", ifAbsent)).isEqualTo(new Answer(Answer.Kind.NOT_STORED, 1));
  }

  @Test
  void putWithAPastDeadlineRemovesItsKey() {
    group.put(0, 0, 0, "k", "old");

    act("k", put(NOW, RequestedLifetime.until(100)));

    assertThat(group.rows()).isEmpty();
  }

  @Test
  void incrementKeepsATtlAndCompareAndSetEndsIt() {
    act("counted", put(NOW, RequestedLifetime.ofTtl(10)));
    act("swapped", put(NOW, RequestedLifetime.ofTtl(10)));
    group.apply(0, 0, 0, "counted", new Change.Increment(1));
    group.cas(0, 0, "swapped", "1", "2");

    reap(new TimeBounds(110, 110));

    assertThat(group.value("counted")).isEmpty();
    assertThat(group.value("swapped")).contains("2");
  }

  @Test
  void reapThatRunsOutOfBudgetRemembersTheRest() {
    RequestedLifetime lease = grant();
    IntStream.range(0, 20).forEach(i -> act("k" + i, put(NOW, lease)));
    act("later", put(NOW, RequestedLifetime.ofTtl(20)));

    group.apply(new KvCommand.Reap(200, 10, List.of(SHARD), false));

    assertThat(group.value("later")).isPresent();
    assertThat(time().nextDue()).isEqualTo(120);
  }

  @Test
  void leaseIdIsNotUsedAgainAfterAMove() {
    List<RequestedLifetime> before = List.of(grant(), grant());
    TestGroup target = new TestGroup(2);
    group.sendTo(target, 2, 2);
    target.activate(2, 2);
    group = target;

    assertThat(grant()).isNotIn(before);
  }

  @Test
  void leasesLeaveHalfOfTheirTableToSessions() {
    group.states.countSessions(SHARD, (int) Limits.SESSION_ROWS_MAX / 2);

    Change grant = new Change.Grant(NOW, RequestedLifetime.ofTtl(10));
    assertThat(group.apply(0, 0, 0, "owner", grant))
        .isEqualTo(TestGroup.refused(KvResult.Reason.BUSY));
  }

  @Test
  void renewedLeaseStillCountsItsKeysAndTheLockedOnes() {
    RequestedLifetime lease = grant();
    IntStream.range(1, ExpiryLimits.LEASE_KEYS_MAX).forEach(i -> act("k" + i, put(NOW, lease)));
    act("owner", new Change.KeepAlive(NOW, lease));
    Part last = part(write("last", NOW, lease));
    group.apply(new KvCommand.Prepare(SHARD, SHARD + 1, new OpId(TestGroup.EARLY, 1, 1), 1, last));

    assertThat(decide(write("more", NOW, lease))).isEqualTo(answered(Answer.Kind.LEASE_FULL));
    assertThat(decide(write("k1", NOW, lease))).isEqualTo(THEN);
  }

  @Test
  void transactionReachesALeaseOnlyUnderItsKey() {
    RequestedLifetime guessed = RequestedLifetime.ofLease(grant().lease(), bytes("mine"));

    assertThat(decide(write("k", NOW, guessed))).isEqualTo(answered(Answer.Kind.NO_LEASE));
  }

  @Test
  void transactionGivesAKeyAnotherLeaseOnlyAfterRemovingTheFirst() {
    act("k", put(NOW, grant()));
    Part.Write other = write("k", NOW, grant());

    assertThat(decide(new Part.Write(other.key(), new Change.Append(bytes("+"))), other))
        .isEqualTo(answered(Answer.Kind.OTHER_LEASE));
    assertThat(decide(new Part.Write(other.key(), new Change.Delete()), other)).isEqualTo(THEN);
  }

  @Test
  void transactionWithoutADateRefusesADueLease() {
    Part late = part(write("k", new TimeBounds(110, 110), grant()));

    assertThat(group.apply(decision(late))).isEqualTo(answered(Answer.Kind.NO_LEASE));
  }

  @Test
  void outageProlongsALeaseByItsLengthOrItsTtl() {
    grant();
    act("k", put(NOW, RequestedLifetime.ofTtl(10)));

    reap(new TimeBounds(200, 200), new Outage(200, 4));
    assertThat(time().nextDue()).isEqualTo(204);
    assertThat(group.value("k")).isEmpty();

    reap(new TimeBounds(300, 300), new Outage(299, 90), new Outage(300, 1));
    assertThat(time().nextDue()).isEqualTo(309);

    reap(new TimeBounds(309, 309), new Outage(299, 90));
    assertThat(group.rows()).isEmpty();
  }

  @Test
  void timeIsSetBackOnlyIfItIsFarAheadOfAllThatTheClocksMayShow() {
    long ahead = 200 + ShardTime.AHEAD_MILLIS_MAX;
    reap(new TimeBounds(ahead, ahead));

    reap(new TimeBounds(100, 200));
    assertThat(time().now()).isEqualTo(ahead);
    reap(new TimeBounds(100, 199));
    assertThat(time().now()).isEqualTo(100);
  }

  private ShardTime time() {
    return group.states.time(SHARD);
  }

  private void reap(TimeBounds now, Outage... outages) {
    KvCommand reap = new KvCommand.Reap(now.earliest(), 100, List.of(SHARD), false);
    group.apply(new KvCommand.Dated(now, List.of(outages), reap));
  }

  private RequestedLifetime grant() {
    long id = act("owner", new Change.Grant(NOW, RequestedLifetime.ofTtl(10))).version();
    return RequestedLifetime.ofLease(id, bytes("owner"));
  }

  private Answer act(String key, Change change) {
    return ((KvResult.Answered) group.apply(0, 0, 0, key, change)).answer();
  }

  private KvResult decide(Part.Write... writes) {
    return group.apply(new KvCommand.Dated(NOW, decision(part(writes))));
  }

  private static KvCommand decision(Part part) {
    return new KvCommand.Decide(SHARD, OpId.NONE, part, List.of(), Branch.THEN, List.of(), false);
  }

  private static Part part(Part.Write... writes) {
    return new Part(List.of(), List.of(writes), List.of(), List.of());
  }

  private static Part.Write write(String key, TimeBounds now, RequestedLifetime term) {
    return new Part.Write(new Part.Key(SHARD, bytes(key)), put(now, term));
  }

  private static Change put(TimeBounds now, RequestedLifetime term) {
    return new Change.PutWith(now, term, bytes("1"));
  }
}
