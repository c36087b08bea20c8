package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.LongStream;

/**
 * Checks that a load will read the values that its result describes. Without a preload, it meets
 * whatever an earlier run has left.
 */
public final class StoredValues {
  private static final int SAMPLED_KEYS_MAX = 64;

  private StoredValues() {}

  /**
   * The warnings for the result. Without a preload, it blocks to read a sample of the keys.
   *
   * @throws IllegalArgumentException with one line, if the stored values have other sizes
   */
  public static List<String> check(Target target, LoadConfig load, boolean preloads) {
    Workload workload = load.workload();
    if (workload.readsValues() && workload.mix().steps().contains(Step.TRANSFER)) {
      return List.of("transfers replace values with short balances, which makes reads cheaper");
    }
    if (preloads) {
      return List.of();
    }
    List<Optional<ByteString>> sample;
    try {
      sample = sample(target, load);
    } catch (CompletionException unreadable) {
      // The load itself reports a cluster that does not respond.
      return List.of("the keys of the earlier run could not be checked");
    }
    IntSummaryStatistics sizes =
        sample.stream().flatMap(Optional::stream).mapToInt(ByteString::size).summaryStatistics();
    if (workload.readsValues() && sizes.getCount() > 0 && !load.valueSizes().explains(sizes)) {
      throw new IllegalArgumentException(
          "the stored values have "
              + new ValueSizes(sizes.getMin(), sizes.getMax())
              + " bytes, but --value-bytes is "
              + load.valueSizes()
              + "; change it, or leave out --no-preload");
    }
    return sizes.getCount() < sample.size()
        ? List.of("keys are absent, which makes reads cheaper; leave out --no-preload")
        : List.of();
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
