package io.flotilla.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.core.log.HardState;
import io.flotilla.raft.wal.RecoveredGroup;
import io.flotilla.raft.wal.WalRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reconciling a checkpoint and a log that a crash left at different positions. */
class GroupRecoveryTest {
  private static final GroupId GROUP = new GroupId(3, 1);
  private static final Membership VOTERS = Membership.of(List.of(1, 2, 3));
  private static final Optional<LogPosition> NOTHING_LOST = Optional.empty();
  private static final HardState VOTED = new HardState(7, 2, 0);

  @Test // the current leader may rely on the lost entries and would never resend them
  void logWithoutItsCheckpointStaysUnusedAndTheTermIsRaised() {
    RecoveredGroup cut = new RecoveredGroup(GROUP, VOTED, new LogPosition(4, 9), List.of());
    Optional<LogPosition> lost = Optional.of(new LogPosition(7, 9));
    GroupRecovery recovery = GroupRecovery.of(VOTERS, SnapshotHeader.NONE, cut, lost);
    HardState next = new HardState(8, 0, 0);
    assertThat(recovery.repairs()).containsExactly(new WalRecord.Hard(GROUP, next));
    assertThat(recovery.replacing()).containsExactly(new WalRecord.Reset(GROUP, LogPosition.ZERO));
    assertThat(recovery.start().hardState()).isEqualTo(next);
    assertThat(recovery.start().tail()).isEmpty();
    assertThat(recovery.start().snapshot().membership()).isEqualTo(VOTERS);
  }

  @Test
  void aLossEndsWithoutALeaderOnlyIfCheckpointAndLogHoldAllThatWasPromised() {
    LogPosition start = new LogPosition(4, 3);
    LogPosition promised = new LogPosition(7, 10);
    RecoveredGroup kept = new RecoveredGroup(GROUP, VOTED, start, entries(4, 4, 10));
    RecoveredGroup shorter = new RecoveredGroup(GROUP, VOTED, start, entries(4, 4, 9));
    RecoveredGroup withGaps =
        new RecoveredGroup(GROUP, VOTED, start, entries(4, 4, 10), Optional.of(promised));
    RecoveredGroup further = new RecoveredGroup(GROUP, VOTED, new LogPosition(4, 12), List.of());

    assertThat(GroupRecovery.holds(promised, start, kept)).isTrue();
    assertThat(GroupRecovery.holds(promised, LogPosition.ZERO, kept)).isFalse();
    assertThat(GroupRecovery.holds(promised, start, shorter)).isFalse();
    assertThat(GroupRecovery.holds(promised, start, withGaps)).isFalse();
    assertThat(GroupRecovery.holds(promised, new LogPosition(4, 11), further)).isFalse();
  }

  @Test
  void uncompactedLogNeedsNoCheckpoint() {
    GroupRecovery recovery =
        GroupRecovery.of(
            VOTERS,
            SnapshotHeader.NONE,
            log(entries(4, 1, 10)),
            Optional.of(new LogPosition(7, 10)));
    assertThat(recovery.repairs()).isEmpty();
    assertThat(recovery.start().tail()).isEqualTo(entries(4, 1, 10));
    assertThat(recovery.start().hardState().vote()).isEqualTo(VOTED.vote());
  }

  @Test
  void theTailFollowsTheCheckpoint() {
    GroupRecovery recovery =
        GroupRecovery.of(VOTERS, checkpoint(4, 3), log(entries(4, 1, 10)), NOTHING_LOST);
    assertThat(recovery.repairs()).isEmpty();
    assertThat(recovery.start().tail()).isEqualTo(entries(4, 4, 10));
  }

  @Test
  void aLogThatEndsBeforeTheCheckpointIsReset() {
    GroupRecovery recovery =
        GroupRecovery.of(VOTERS, checkpoint(6, 50), log(entries(4, 1, 10)), NOTHING_LOST);
    assertThat(recovery.repairs()).containsExactly(reset(6, 50));
    assertThat(recovery.start().tail()).isEmpty();
  }

  @Test
  void anEmptyLogBehindAnInstalledSnapshotIsResetToo() {
    GroupRecovery recovery =
        GroupRecovery.of(VOTERS, checkpoint(6, 50), log(List.of()), NOTHING_LOST);
    assertThat(recovery.repairs()).containsExactly(reset(6, 50));
    assertThat(GroupRecovery.fresh(GROUP, VOTERS, checkpoint(6, 50)).repairs())
        .containsExactly(reset(6, 50));
  }

  @Test
  void aLogOfAnotherTermAtTheCheckpointIsReset() {
    GroupRecovery recovery =
        GroupRecovery.of(VOTERS, checkpoint(5, 3), log(entries(4, 1, 10)), NOTHING_LOST);
    assertThat(recovery.repairs()).containsExactly(reset(5, 3));
    assertThat(recovery.start().tail()).isEmpty();
  }

  @Test // on a full disk the mark of a checkpoint overtakes the entries that replace others
  void entriesOfALowerTermAfterTheCheckpointAreDiscarded() {
    RecoveredGroup marked =
        new RecoveredGroup(GROUP, VOTED, new LogPosition(5, 3), entries(4, 4, 10));
    GroupRecovery recovery = GroupRecovery.of(VOTERS, checkpoint(5, 3), marked, NOTHING_LOST);
    assertThat(recovery.repairs()).containsExactly(reset(5, 3));
    assertThat(recovery.start().tail()).isEmpty();
  }

  @Test
  void aNewReplicaNeedsNoRepair() {
    assertThat(GroupRecovery.fresh(GROUP, VOTERS, SnapshotHeader.NONE).repairs()).isEmpty();
  }

  @Test
  void theVoteSurvivesUnlessTheCheckpointIsOfALaterTerm() {
    assertThat(
            GroupRecovery.of(VOTERS, checkpoint(6, 50), log(List.of()), NOTHING_LOST)
                .start()
                .hardState())
        .isEqualTo(new HardState(7, 2, 50));
    assertThat(
            GroupRecovery.of(VOTERS, checkpoint(8, 50), log(List.of()), NOTHING_LOST)
                .start()
                .hardState())
        .isEqualTo(new HardState(8, 0, 50));
  }

  private static SnapshotHeader checkpoint(long term, long index) {
    return new SnapshotHeader(new LogPosition(term, index), VOTERS);
  }

  private static RecoveredGroup log(List<Entry> entries) {
    return new RecoveredGroup(GROUP, VOTED, LogPosition.ZERO, entries);
  }

  private static WalRecord reset(long term, long index) {
    return new WalRecord.Reset(GROUP, new LogPosition(term, index));
  }

  private static List<Entry> entries(long term, long first, long last) {
    List<Entry> entries = new ArrayList<>();
    for (long index = first; index <= last; index++) {
      entries.add(new Entry(term, index, Entry.Kind.COMMAND, ByteString.EMPTY));
    }
    return entries;
  }
}
