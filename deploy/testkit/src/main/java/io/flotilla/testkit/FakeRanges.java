package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.v1.KeyBounds;
import io.flotilla.v1.KeyEvent;
import io.flotilla.v1.RangesRequest;
import io.flotilla.v1.RangesResponse;
import io.flotilla.v1.RangesResponse.Verdict;

/** Checks ranges without a tag by the fake's history. The caller holds the monitor. */
final class FakeRanges {
  private FakeRanges() {}

  static RangesResponse check(FakeRows rows, RangesRequest read) {
    RangesResponse.Builder answer = RangesResponse.newBuilder();
    if (read.getPositionsCount() != FakeRows.SHARDS) {
      return answer.setVerdict(Verdict.CHANGED).build();
    }
    long[] positions = rows.positions();
    for (int shard = 0; shard < FakeRows.SHARDS; shard++) {
      answer.addPositions(positions[shard]).addEras(0);
      if (read.getRangesCount() == 0) {
        continue;
      } else if (!rows.hasChangesAfter(shard, read.getPositions(shard))) {
        return answer.setVerdict(Verdict.FORGOTTEN).build();
      }
      for (KeyEvent change : rows.changesAfter(shard, read.getPositions(shard), true)) {
        for (KeyBounds range : read.getRangesList()) {
          if (contains(range, change.getKey())) {
            return answer.setVerdict(Verdict.CHANGED).setChanged(range.getPrefix()).build();
          }
        }
      }
    }
    return answer.setVerdict(Verdict.UNCHANGED).build();
  }

  static boolean contains(KeyBounds range, ByteString key) {
    return FakeRows.shows(range.getPrefix(), key)
        && KeyOrder.compare(key, range.getFrom()) >= 0
        && (range.getTo().isEmpty() || KeyOrder.compare(key, range.getTo()) < 0);
  }
}
