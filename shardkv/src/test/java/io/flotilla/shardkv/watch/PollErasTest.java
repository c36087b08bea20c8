package io.flotilla.shardkv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.watch.EraMarks;
import io.flotilla.v1.PollRequest;
import io.flotilla.v1.PollResponse;
import org.junit.jupiter.api.Test;

/** What a caller learns from a node that does not know the era of the position it returns. */
final class PollErasTest {
  private static final int SHARD = 3;
  private static final long POSITION = 8;
  private static final int ERA = 77;

  private final PollEras eras =
      new PollEras(
          PollRequest.newBuilder().addShards(SHARD).addPositions(POSITION).addEras(ERA).build());

  @Test
  void aCallerForgetsItsEraAfterASkip() {
    assertThat(eraAfterResponseAt(POSITION + 4)).isZero();
  }

  @Test
  void aCallerThatStaysKeepsItsEra() {
    assertThat(eraAfterResponseAt(POSITION)).isEqualTo(ERA);
  }

  @Test
  void aCallerKeepsTheEraOfTheLastChangeThatItGot() {
    eras.reach(0, POSITION + 1, ERA + 1);
    eras.reach(0, POSITION + 2, ERA + 1);

    assertThat(eraAfterResponseAt(POSITION + 2)).isEqualTo(ERA + 1);
  }

  private int eraAfterResponseAt(long position) {
    eras.reachUnknown(0, position);
    PollResponse response = eras.finish(PollResponse.newBuilder());
    return new EraMarks(response.getErasList()).at(SHARD, position, ERA);
  }
}
