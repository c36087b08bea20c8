package io.flotilla.shardkv.usage;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.internal.v1.PrefixUsage;
import io.flotilla.internal.v1.PrefixUsage.Amount;
import io.flotilla.internal.v1.UsageResponse;
import io.flotilla.internal.v1.ValueSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * The keys and bytes below a prefix. Pure.
 *
 * @param lines the longer prefixes, greatest first. The prefix itself stands for the keys without a
 *     further separator. Small ones may be missing.
 * @param largest the largest values that were read
 */
public record UsageReport(
    Line total, List<Line> lines, List<ValueSize> largest, boolean isEstimate) {
  /** A prefix that has turned up in fewer blocks may well have no other rows. */
  static final int DRAWS_MIN = 3;

  /** The keys that start with a prefix, and the bytes of those keys and their values. */
  public record Line(ByteString prefix, long keys, long bytes) {}

  /** The whole size of a value, which for a collection includes its pages. */
  public static long bytesOf(ValueSize value) {
    return value.getBytes() + value.getPageBytes();
  }

  static UsageReport of(ByteString prefix, UsageResponse sum) {
    boolean isKnown = prefix.isEmpty() && sum.getEstimated();
    Fit keys = Fit.of(sum, PrefixUsage::getKeys, known(isKnown, sum.getShardKeys()));
    Fit bytes = Fit.of(sum, PrefixUsage::getBytes, known(isKnown, sum.getShardBytes()));
    return new UsageReport(
        new Line(prefix, keys.total, bytes.total),
        sum.getPrefixesList().stream()
            .map(line -> new Line(line.getPrefix(), keys.fitted(line), bytes.fitted(line)))
            .sorted(
                Comparator.comparingLong(Line::bytes)
                    .reversed()
                    .thenComparing(Line::prefix, KeyOrder.UNSIGNED))
            .toList(),
        sum.getLargestList(),
        sum.getEstimated());
  }

  private static OptionalLong known(boolean isKnown, long total) {
    return isKnown ? OptionalLong.of(total) : OptionalLong.empty();
  }

  /**
   * Shares the difference between the estimates and a known total among the lines. A line takes as
   * much of it as it is uncertain, as in a fit by least squares.
   */
  private record Fit(Function<PrefixUsage, Amount> amount, long total, double perVariance) {
    static Fit of(UsageResponse sum, Function<PrefixUsage, Amount> amount, OptionalLong known) {
      List<Amount> all = new ArrayList<>(sum.getPrefixesList().stream().map(amount).toList());
      all.add(amount.apply(sum.getOthers()));
      double estimate = all.stream().mapToDouble(PrefixTally::whole).sum();
      double variance = all.stream().mapToDouble(Amount::getVariance).sum();
      long total = known.orElse(Math.round(estimate));
      return new Fit(amount, total, variance > 0 ? (total - estimate) / variance : 0);
    }

    long fitted(PrefixUsage line) {
      Amount own = amount.apply(line);
      double unread = own.getUnread() + perVariance * own.getVariance();
      return own.getCounted() + (line.getDraws() < DRAWS_MIN ? 0 : Math.round(Math.max(0, unread)));
    }
  }
}
