package io.flotilla.shardkv.service;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** Says which key a version of a shard has changed. On the loop. */
public interface ChangedKeys {
  /** The key; empty if this node has forgotten that change, or has never applied it. */
  Optional<ByteString> keyAt(int shard, long version);
}
