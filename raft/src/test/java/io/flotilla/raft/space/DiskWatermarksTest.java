package io.flotilla.raft.space;

import static io.flotilla.raft.DiskState.ABOVE_QUOTA;
import static io.flotilla.raft.DiskState.FULL;
import static io.flotilla.raft.DiskState.GIVEN_UP;
import static io.flotilla.raft.DiskState.ROOM;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.space.DiskWatermarks.Usage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The table in docs/formats/space.md, with sizes in MiB. */
final class DiskWatermarksTest {
  private final DiskWatermarks rules = new DiskWatermarks(65, 32);

  @Test
  void theQuotaLeavesRoomForCheckpointsAndMerges() {
    assertThat(rules.next(ROOM, 0, new Usage(127, 10, 20, false))).isEqualTo(ROOM);
    assertThat(rules.next(ROOM, 0, new Usage(126, 10, 20, false))).isEqualTo(ABOVE_QUOTA);
  }

  @Test
  void writesResumeOnlyWellBelowTheQuota() {
    assertThat(rules.next(ABOVE_QUOTA, 0, free(104))).isEqualTo(ABOVE_QUOTA);
    assertThat(rules.next(ABOVE_QUOTA, 0, free(105))).isEqualTo(ROOM);
  }

  @Test
  void aDiskThatAMergeFillsForAMomentStaysProtected() {
    assertThat(rules.next(ABOVE_QUOTA, Long.MAX_VALUE, free(0))).isEqualTo(FULL);
    assertThat(rules.next(FULL, DiskWatermarks.GIVE_UP_NANOS - 1, free(0))).isEqualTo(FULL);
    assertThat(rules.next(FULL, DiskWatermarks.GIVE_UP_NANOS, free(70))).isEqualTo(ABOVE_QUOTA);
  }

  @Test
  void aDiskThatStaysFullIsGivenUpUntilItHasRoom() {
    assertThat(rules.next(FULL, DiskWatermarks.GIVE_UP_NANOS, free(0))).isEqualTo(GIVEN_UP);
    assertThat(rules.next(GIVEN_UP, 0, free(70))).isEqualTo(GIVEN_UP);
    assertThat(rules.next(GIVEN_UP, 0, free(105))).isEqualTo(ROOM);
  }

  @Test
  void oneLargeReplicaDoesNotReserveHalfOfTheDisk() {
    assertThat(rules.workBytes(LongStream.of().summaryStatistics())).isZero();
    assertThat(rules.workBytes(LongStream.of(100, 50).summaryStatistics())).isEqualTo(100);
    assertThat(rules.workBytes(LongStream.of(500).summaryStatistics())).isEqualTo(128);
    assertThat(rules.workBytes(LongStream.of(8_000).summaryStatistics())).isEqualTo(1_000);
  }

  private static Usage free(long bytes) {
    return new Usage(bytes, 0, 0, false);
  }
}
