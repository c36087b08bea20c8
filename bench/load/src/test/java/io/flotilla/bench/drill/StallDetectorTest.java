package io.flotilla.bench.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.v1.MoveMessage;
import io.flotilla.v1.MovesResponse;
import io.flotilla.v1.ReplacementMessage;
import org.junit.jupiter.api.Test;

final class StallDetectorTest {
  private final StallDetector stall = new StallDetector(0);

  @Test
  void stallLastsWhileNothingMoves() {
    stall.saw(moves(move(3, 100)), 10);
    stall.saw(moves(move(3, 100)), 50);
    assertThat(stall.nanos(60)).isEqualTo(50);
    assertThat(stall.text())
        .isEqualTo("shard 3 moving from group 1 to group 2 is in COPY with 7 rows");
  }

  @Test
  void copiedBytesAndFinishedMovesAreProgress() {
    stall.saw(moves(move(3, 100), move(4, 0)), 10);
    stall.saw(moves(move(3, 100), move(4, 1)), 20);
    assertThat(stall.nanos(20)).isZero();
    stall.saw(moves(move(4, 1)), 30);
    assertThat(stall.nanos(30)).isZero();
  }

  @Test // the rate is a running average, so it falls during a stall
  void changingRateIsNotProgress() {
    stall.saw(moves(move(3, 100).setBytesPerSecond(50)), 10);
    stall.saw(moves(move(3, 100).setBytesPerSecond(25)), 20);
    assertThat(stall.nanos(20)).isEqualTo(10);
  }

  @Test
  void repeatedlyFailingCopyIsNotProgress() {
    stall.saw(moves(move(3, 100).setId(1)), 10);
    stall.saw(moves(move(3, 0).setPhase("ABORTED"), move(3, 0).setId(2)), 20);
    stall.saw(moves(move(3, 100).setId(2)), 30);
    assertThat(stall.nanos(30)).isEqualTo(20);
  }

  @Test
  void namesAReplicaAndCountsTheOthers() {
    stall.saw(
        MovesResponse.newBuilder()
            .addReplacements(replica(1).setReason("node 5 does not respond"))
            .addReplacements(replica(2))
            .build(),
        10);
    assertThat(stall.text())
        .isEqualTo(
            "the replica of group 1 moving from node 4 to node 5 is in COPY: node 5 does not"
                + " respond, and 1 more");
  }

  private static MovesResponse moves(MoveMessage.Builder... moves) {
    MovesResponse.Builder all = MovesResponse.newBuilder();
    for (MoveMessage.Builder move : moves) {
      all.addMoves(move);
    }
    return all.build();
  }

  private static MoveMessage.Builder move(int shard, long bytes) {
    return MoveMessage.newBuilder()
        .setShard(shard)
        .setFrom(1)
        .setTo(2)
        .setPhase("COPY")
        .setRows(7)
        .setBytes(bytes);
  }

  private static ReplacementMessage.Builder replica(int gid) {
    return ReplacementMessage.newBuilder().setGid(gid).setFrom(4).setTo(5).setPhase("COPY");
  }
}
