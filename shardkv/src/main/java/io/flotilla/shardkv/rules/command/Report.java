package io.flotilla.shardkv.rules.command;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;

/**
 * What a transaction has made of a key.
 *
 * @param version 0 if the key is absent afterwards, and {@link #PENDING} while it is locked
 * @param sum the value if that is a number, and otherwise 0
 */
public record Report(long version, long sum) {
  /** A locked key gets its version only when the decision arrives. */
  public static final long PENDING = -1;

  /** The report of a key that is absent afterwards. */
  public static final Report REMOVED = new Report(0, 0);

  /** The report of a key that has {@code value} afterwards. */
  public static Report of(long version, ByteString value) {
    return new Report(version, DecimalValue.parse(value).orElse(0));
  }
}
