package io.flotilla.base.shard;

import java.util.Optional;

/** The limits of lifetimes, which clients and servers both check. */
public final class ExpiryLimits {
  /** The longest TTL: ten years. */
  public static final long TTL_MILLIS_MAX = 3_653L * 24 * 3_600 * 1_000;

  /** The latest deadline: the end of the year 9999. */
  public static final long TIME_MILLIS_MAX = 253_402_300_799_999L;

  /** The keys of one lease. One log entry removes them all. */
  public static final int LEASE_KEYS_MAX = 256;

  private ExpiryLimits() {}

  /** Why a TTL is invalid; empty if it is valid. */
  public static Optional<String> problemOfTtl(long millis) {
    return millis >= 1 && millis <= TTL_MILLIS_MAX
        ? Optional.empty()
        : Optional.of("a TTL is 1 ms to 10 years, not " + millis + " ms");
  }

  /** Why a deadline is invalid; empty if it is valid. */
  public static Optional<String> problemOfTime(long millis) {
    return millis >= 1 && millis <= TIME_MILLIS_MAX
        ? Optional.empty()
        : Optional.of(
            "an expiry time is in milliseconds, after 1970 and before the year 10000, not "
                + millis);
  }
}
