package io.flotilla.shardkv.redis.pages;

import io.flotilla.base.shard.CollectionRows;
import java.util.Locale;

/** The types of collections. */
public enum Kind {
  HASH(1),
  SET(2),
  LIST(3),
  ZSET(4),
  STREAM(5),
  /** A string that is too large for one row. */
  STRING(CollectionRows.STRING_KIND);

  /** What a head stores. */
  final byte code;

  Kind(int code) {
    this.code = (byte) code;
  }

  /** The name by which Redis knows it. */
  public String typeName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
