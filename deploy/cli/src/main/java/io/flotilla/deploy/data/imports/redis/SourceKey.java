package io.flotilla.deploy.data.imports.redis;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * A key that was read from the source.
 *
 * @param key its name in the cluster
 * @param value empty if the key cannot come
 * @param loss why the key, or a part of it, cannot come
 */
record SourceKey(ByteString key, Optional<BuiltValue> value, End end, Optional<String> loss) {
  /**
   * A key's deadline.
   *
   * @param atMillis since 1970; 0 for none
   * @param errorMillis how far two readings of it may differ
   * @param sourceMillis the source's clock
   */
  record End(long atMillis, long errorMillis, LongSupplier sourceMillis) {
    static final End NEVER = new End(0, 0, () -> 0);

    /** The cluster's clock may be so far ahead, before a key that it has ended is a difference. */
    static final long SKEW_MILLIS = 2_000;

    boolean isAt(long millis) {
      return Math.abs(atMillis - millis) <= errorMillis;
    }

    boolean isDue() {
      return atMillis != 0 && atMillis <= sourceMillis.getAsLong() + SKEW_MILLIS;
    }
  }

  long bytes() {
    return key.size() + value.map(BuiltValue::bytes).orElse(0L);
  }
}
