package io.flotilla.bench.load;

import static io.flotilla.base.shard.KeyLimits.KEY_BYTES_MAX;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one load. Immutable, any thread.
 *
 * <p>A value out of range causes an {@link IllegalArgumentException} with one line that names the
 * option.
 *
 * @param workload the operations and the distribution of their keys
 * @param concurrency outstanding operations, 1 to 16,384
 * @param seconds the measured time, above 0, at most a day
 * @param warmupSeconds the warm-up time, 0 to a day
 * @param rate operations started per second, regardless of responses; 0 for a closed loop, in which
 *     each response starts the next operation
 * @param keys the number of preloaded keys, 1 to 100 million
 * @param keyBytes length of a key
 * @param valueSizes lengths of the values
 * @param history the file that records every operation, if any
 * @param timeout the deadline of an operation
 * @param servers local processes whose CPU time is reported beside the client's
 */
public record LoadConfig(
    Workload workload,
    int concurrency,
    double seconds,
    double warmupSeconds,
    double rate,
    int keys,
    int keyBytes,
    ValueSizes valueSizes,
    Optional<Path> history,
    Duration timeout,
    List<ProcessHandle> servers) {

  public static final double WARMUP_SECONDS_DEFAULT = 2;
  public static final int KEYS_DEFAULT = 100_000;
  public static final int KEY_BYTES_DEFAULT = 16;
  public static final int VALUE_BYTES_DEFAULT = 128;
  public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);

  private static final double RAMP_SECONDS = 1;
  private static final int CONCURRENCY_MAX = 16_384;
  private static final double SECONDS_MAX = 86_400;
  private static final double RATE_MAX = 10_000_000;
  private static final int KEYS_MAX = 100_000_000;

  /** Enough for the whole {@code client.counter}, which makes the values of a history unique. */
  private static final int RECORDED_VALUE_BYTES_MIN = 20;

  public LoadConfig {
    require(1 <= concurrency && concurrency <= CONCURRENCY_MAX, "--concurrency must be 1 to 16384");
    require(0 < seconds && seconds <= SECONDS_MAX, "--seconds must be above 0, at most 86400");
    require(0 <= warmupSeconds && warmupSeconds <= SECONDS_MAX, "--warmup must be 0 to 86400");
    require(0 <= rate && rate <= RATE_MAX, "--rate must be above 0, at most 10000000 ops/s");
    require(1 <= keys && keys <= KEYS_MAX, "--keys must be 1 to 100000000");
    require(1 <= keyBytes && keyBytes <= KEY_BYTES_MAX, "--key-bytes must be 1 to 4096");
    require(
        Integer.toString(keys - 1).length() <= keyBytes,
        "--key-bytes " + keyBytes + " is too short to name " + keys + " keys");
    require(
        history.isEmpty() || valueSizes.min() >= RECORDED_VALUE_BYTES_MIN,
        "--history needs --value-bytes 20 or more, so that no two values are the same");
    require(
        history.isEmpty() || !workload.isTransactional(), "--history cannot record transactions");
    require(!timeout.isNegative() && !timeout.isZero(), "--timeout must be above 0");
    servers = List.copyOf(servers);
  }

  /** A closed loop with the defaults of the command line. */
  public static LoadConfig of(Workload workload, int concurrency, double seconds) {
    return new LoadConfig(
        workload,
        concurrency,
        seconds,
        WARMUP_SECONDS_DEFAULT,
        0,
        KEYS_DEFAULT,
        KEY_BYTES_DEFAULT,
        ValueSizes.of(VALUE_BYTES_DEFAULT),
        Optional.empty(),
        TIMEOUT_DEFAULT,
        List.of());
  }

  /** This load on a warm cluster, where the warm-up only has to fill the slots. */
  LoadConfig whenWarm(double newRate) {
    return timed(Math.min(warmupSeconds, RAMP_SECONDS), seconds, newRate);
  }

  LoadConfig timed(double newWarmup, double newSeconds, double newRate) {
    return new LoadConfig(
        workload,
        concurrency,
        newSeconds,
        newWarmup,
        newRate,
        keys,
        keyBytes,
        valueSizes,
        history,
        timeout,
        servers);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
