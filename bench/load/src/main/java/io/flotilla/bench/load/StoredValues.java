package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.LongStream;

/**
 * Checks that a load will read the values that its result describes. Without a preload, it meets
 * whatever an earlier run has left.
 */
public final class StoredValues {
  /** The warning that keys were missing before the load began. */
  public static final String ABSENT =
      "keys are absent, which makes reads cheaper; leave out --no-preload";

  private static final int SAMPLED_KEYS_MAX = 64;

  private StoredValues() {}

  /**
   * The warnings for the result. Without a preload, it blocks to read a sample of the keys.
   *
   * @throws IllegalArgumentException with one line, if the stored values have other sizes
   */
  public static List<String> check(Target target, LoadConfig load, boolean preloads) {
    Workload workload = load.workload();
    boolean transfers = workload.mix().steps().contains(Step.TRANSFER);
    List<String> warnings = new ArrayList<>();
    if (workload.readsValues() && transfers) {
      warnings.add("transfers replace values with short balances, which makes reads cheaper");
    }
    if (!preloads) {
      checkSample(target, load, workload.readsValues() && !transfers).ifPresent(warnings::add);
    }
    return warnings;
  }

  /** How many keys of the sample exist; empty if they cannot be read. It blocks. */
  public static OptionalLong countSampled(Target target, LoadConfig load) {
    try {
      return OptionalLong.of(sample(target, load).stream().flatMap(Optional::stream).count());
    } catch (CompletionException unreadable) {
      return OptionalLong.empty();
    }
  }

  private static Optional<String> checkSample(Target target, LoadConfig load, boolean checksSizes) {
    List<Optional<ByteString>> sample;
    try {
      sample = sample(target, load);
    } catch (CompletionException unreadable) {
      // The load itself reports a cluster that does not respond.
      return Optional.of("the keys of the earlier run could not be checked");
    }
    IntSummaryStatistics sizes =
        sample.stream().flatMap(Optional::stream).mapToInt(ByteString::size).summaryStatistics();
    if (checksSizes && sizes.getCount() > 0 && !load.valueSizes().explains(sizes)) {
      throw new IllegalArgumentException(
          "the stored values have "
              + new ValueSizes(sizes.getMin(), sizes.getMax())
              + " bytes, but --value-bytes is "
              + load.valueSizes()
              + "; change it, or leave out --no-preload");
    }
    return sizes.getCount() < sample.size() ? Optional.of(ABSENT) : Optional.empty();
  }

  /** Evenly spread keys, with the last one. */
  private static List<Optional<ByteString>> sample(Target target, LoadConfig load) {
    KeyNames names = new KeyNames(load.keyBytes());
    int count = Math.min(load.keys(), SAMPLED_KEYS_MAX);
    List<CompletableFuture<Optional<ByteString>>> reads =
        LongStream.rangeClosed(1, count)
            .mapToObj(nth -> target.get(names.key(nth * load.keys() / count - 1)))
            .toList();
    return reads.stream().map(CompletableFuture::join).toList();
  }
}
