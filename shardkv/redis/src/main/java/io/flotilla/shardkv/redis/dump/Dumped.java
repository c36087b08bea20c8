package io.flotilla.shardkv.redis.dump;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.types.EntryId;
import io.flotilla.shardkv.redis.types.OpenStream;
import java.util.List;

/** What a payload of DUMP holds. */
public sealed interface Dumped {
  /** A string. */
  record Text(ByteString value) implements Dumped {}

  /** A hash, set, list or sorted set, with its elements as {@code Contents} has them. */
  record Elements(Kind kind, List<Element> elements) implements Dumped {}

  /** A stream. */
  record Entries(List<OpenStream.Entry> entries, EntryId lastId) implements Dumped {}
}
