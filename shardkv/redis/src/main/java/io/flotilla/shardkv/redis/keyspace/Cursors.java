package io.flotilla.shardkv.redis.keyspace;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.shardkv.redis.Masters.Share;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The cursors of SCAN. Clients keep a cursor in a double, so it has 53 bits.
 *
 * <p>The cursor of a whole scan has 52: a shard, and a hash of the last key that was returned from
 * it, or 0 at its beginning. A node remembers the keys of its latest cursors. Any other node finds
 * the key by its hash.
 *
 * <p>A master's part of a scan has the highest bit set. The rest is a random number, under which
 * this node remembers the part and a cursor of the first kind. Owned by the loop.
 */
public final class Cursors {
  private static final int BITS = 52;
  private static final int REMEMBERED_MAX = 1_024;

  private final Map<Long, ByteString> keys = new LinkedHashMap<>();
  private final Map<Long, Part> parts = new LinkedHashMap<>();
  private final MessageDigest digest = sha256();

  /** Where a scan of some shards goes on. */
  record Part(Share share, long cursor) {}

  static boolean isOfPart(long cursor) {
    return cursor >>> BITS != 0;
  }

  /** Returns the cursor of a part, and remembers it. */
  long issue(Part part, RandomGenerator random) {
    long cursor = random.nextLong(1L << BITS, 2L << BITS);
    remember(parts, cursor, part);
    return cursor;
  }

  /** Empty if another node has issued the cursor, or this one has forgotten it. */
  Optional<Part> partOf(long cursor) {
    return Optional.ofNullable(parts.get(cursor));
  }

  static int shardOf(long cursor, int shardCount) {
    return (int) (cursor & (shardCount - 1));
  }

  /** The cursor that goes on after {@code key}. */
  long after(ByteString key, int shardCount) {
    // A weaker hash would let similar keys collide, and the keys between them would be skipped.
    long hash = ByteBuffer.wrap(digest.digest(key.toByteArray())).getLong() >>> (Long.SIZE - BITS);
    return Math.max(shardCount, hash & -shardCount) | KeySlot.shard(key, shardCount);
  }

  /** Returns the cursor after {@code key}, and remembers the key. */
  long issue(ByteString key, int shardCount) {
    long cursor = after(key, shardCount);
    remember(keys, cursor, key);
    return cursor;
  }

  private static <T> void remember(Map<Long, T> latest, long cursor, T value) {
    latest.remove(cursor);
    latest.put(cursor, value);
    if (latest.size() > REMEMBERED_MAX) {
      latest.remove(latest.keySet().iterator().next());
    }
  }

  /** The key after which a cursor goes on, if this node knows it. It is empty for a new shard. */
  Optional<ByteString> keyOf(long cursor, int shardCount) {
    return cursor == shardOf(cursor, shardCount)
        ? Optional.of(ByteString.EMPTY)
        : Optional.ofNullable(keys.get(cursor));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("every JDK has SHA-256", missing);
    }
  }
}
