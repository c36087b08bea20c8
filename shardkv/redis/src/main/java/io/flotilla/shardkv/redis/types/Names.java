package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The keys under which a map holds the fields of a hash, or the members of a set or sorted set.
 * Each is the CRC-32C of the name, and then the name. So a number marks a place in the map whatever
 * is added or removed, and serves as the cursor of a scan. This is a stored format. Pure.
 */
final class Names {
  /** All places are below this. */
  static final long PLACES = 1L << Integer.SIZE;

  private Names() {}

  static ByteString key(ByteString name) {
    byte[] key = new byte[Integer.BYTES + name.size()];
    name.copyTo(key, Integer.BYTES);
    CRC32C checksum = new CRC32C();
    checksum.update(key, Integer.BYTES, name.size());
    ByteBuffer.wrap(key).putInt((int) checksum.getValue());
    return UnsafeByteOperations.unsafeWrap(key);
  }

  static ByteString name(ByteString key) {
    return key.substring(Integer.BYTES);
  }

  static Reply reply(Element element) {
    return Reply.of(name(element.key()));
  }

  static long place(ByteString key) {
    return Integer.toUnsignedLong(key.asReadOnlyByteBuffer().getInt());
  }

  /** What all keys of a place begin with. */
  static ByteString prefix(long place) {
    return ByteString.copyFrom(ByteBuffer.allocate(Integer.BYTES).putInt((int) place).flip());
  }

  /** Removes the names that follow the key of a request, and counts those that were there. */
  static Reply remove(Request request, PagedMap map) {
    long before = map.size();
    Arguments.from(request, 2).forEach(name -> map.remove(key(name)));
    return Reply.of(before - map.size());
  }
}
