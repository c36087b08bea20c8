package io.flotilla.shardkv.redis.sweep;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.v1.Write;

/** The writes of pages, notes and claims, which the store takes only with their flag. Pure. */
public final class PageWrites {
  private PageWrites() {}

  public static Write put(PageKey key, ByteString value) {
    return Write.newBuilder().setKey(key.bytes()).setPut(value).setCollection(true).build();
  }

  public static Write delete(PageKey key) {
    return Write.newBuilder().setKey(key.bytes()).setDelete(true).setCollection(true).build();
  }
}
