package io.flotilla.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;

/**
 * How one call went.
 *
 * @param call its kind, such as {@code get}, {@code put}, {@code scan} or {@code atomically}
 * @param result {@code OK}, the code of its {@link FlotillaException}, {@code CANCELLED}, or {@code
 *     THROWN} for an exception of the application's own function
 * @param latency from its start to its end, with all retries
 * @param attempts the requests for nodes. A scan or a transaction needs several.
 * @param retries those attempts that repeated an earlier one
 * @param redirects the answers that another node leads, or that another group owns the shard
 * @param node the address of the last attempt; empty if there was none
 * @param runs how often the function of an {@code atomically} has run; 0 for other calls
 * @param conflict the key, or the prefix of the range, that has last made that function run again
 */
public record CallReport(
    String call,
    String result,
    Duration latency,
    int attempts,
    int retries,
    int redirects,
    String node,
    int runs,
    Optional<ByteString> conflict) {
  /** The result of a call that succeeded. */
  public static final String OK = "OK";
}
