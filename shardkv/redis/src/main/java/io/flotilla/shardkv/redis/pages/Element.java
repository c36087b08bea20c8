package io.flotilla.shardkv.redis.pages;

import com.google.protobuf.ByteString;

/** One entry of a {@link PagedMap}. In a list, all keys are empty. */
public record Element(ByteString key, ByteString value) {
  long bytes() {
    return (long) key.size() + value.size();
  }
}
