package io.flotilla.shardkv.rules.command;

import com.google.protobuf.ByteString;

/**
 * A condition that does not hold.
 *
 * @param key its key, or the prefix of its range
 * @param isBounds whether it stands for the bounds of an increment
 */
public record Unmet(ByteString key, boolean isBounds) {
  /** The condition is in another shard, whose vote has named it. */
  public static final Unmet ELSEWHERE = new Unmet(ByteString.EMPTY, false);
}
