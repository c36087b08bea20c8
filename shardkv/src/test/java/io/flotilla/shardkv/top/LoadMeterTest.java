package io.flotilla.shardkv.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which shards bear the cost of a call. */
final class LoadMeterTest {
  private long nanos;

  @Test
  void scansOfFourGroupsInTurnLoadAllShardsAlike() {
    LoadMeter meter = new LoadMeter(() -> nanos);
    meter.cover(64);
    Operation scan = Operation.newBuilder().setScan(ScanRequest.getDefaultInstance()).build();
    for (int i = 0; i < 6_400; i++) {
      ScanResponse.Builder page = ScanResponse.newBuilder();
      int first = (i % 4) * 16;
      IntStream.range(first, first + 16).forEach(page::addCovered);
      meter.served(scan, Outcome.newBuilder().setScan(page).build());
    }
    nanos = 1_000_000_000L;
    meter.update();

    LongSummaryStatistics costs =
        IntStream.range(0, 64)
            .mapToLong(shard -> meter.report(shard).getLeaderCost())
            .summaryStatistics();
    assertThat(costs.getMin()).isGreaterThan(costs.getMax() * 9 / 10);
  }
}
