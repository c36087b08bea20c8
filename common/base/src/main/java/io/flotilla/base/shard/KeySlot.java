package io.flotilla.base.shard;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Key to slot to shard, exactly as Redis Cluster maps keys to slots: CRC16 of the key, or of its
 * non-empty {@code {hash tag}}, modulo 16,384. Pure; any thread.
 */
public final class KeySlot {
  /** Number of slots; every shard count divides it. */
  public static final int SLOTS = 16_384;

  private static final int[] TABLE = crcTable();

  private KeySlot() {}

  /** The slot of {@code key}, 0 to 16,383. */
  public static int slot(ByteString key) {
    int open = indexOf(key, '{', 0);
    if (open >= 0) {
      int close = indexOf(key, '}', open + 1);
      if (close > open + 1) {
        return crc16(key, open + 1, close) % SLOTS;
      }
    }
    return crc16(key, 0, key.size()) % SLOTS;
  }

  /** The shard of {@code key} among {@code shardCount} shards, a power of two up to 16,384. */
  public static int shard(ByteString key, int shardCount) {
    return slot(key) / (SLOTS / shardCount);
  }

  /** Whether {@code prefix} has a whole tag, so that all keys that start with it share one slot. */
  public static boolean hasTag(ByteString prefix) {
    return tag(prefix).isPresent();
  }

  /** The tag of a key or prefix, with its braces. */
  public static Optional<ByteString> tag(ByteString key) {
    int open = indexOf(key, '{', 0);
    int close = open < 0 ? open : indexOf(key, '}', open + 1);
    return close > open + 1 ? Optional.of(key.substring(open, close + 1)) : Optional.empty();
  }

  /** The shards that can hold a key that starts with {@code prefix}: one or all. */
  public static List<Integer> shardsOf(ByteString prefix, int shardCount) {
    return hasTag(prefix)
        ? List.of(shard(prefix, shardCount))
        : IntStream.range(0, shardCount).boxed().toList();
  }

  /** A key of {@code slot}, for a call that goes to a shard and has no key of its own. */
  public static ByteString keyIn(int slot) {
    // The checksum multiplies two bytes by x^16 modulo the polynomial, and this divides again.
    int bits = slot;
    for (int i = 0; i < 16; i++) {
      bits = ((bits & 1) == 0 ? bits : bits ^ 0x11021) >>> 1;
    }
    return ByteString.copyFrom(new byte[] {(byte) (bits >>> 8), (byte) bits});
  }

  /**
   * {@code start} with two more bytes, which give the whole the checksum of {@code slot}. Neither
   * is a closing brace, so they make no tag.
   */
  public static ByteString completed(ByteString start, int slot) {
    int crc = crc16(start, 0, start.size());
    // Four checksums give the slot, and their corrections differ in both bytes. So two of them fit.
    for (int wanted = slot; ; wanted += SLOTS) {
      ByteString alone = keyIn(wanted);
      byte[] end = {(byte) (alone.byteAt(0) ^ (crc >>> 8)), (byte) (alone.byteAt(1) ^ crc)};
      if (end[0] != '}' && end[1] != '}') {
        return start.concat(ByteString.copyFrom(end));
      }
    }
  }

  /** Whether a cluster may have this many shards. */
  public static boolean isValidShardCount(int shardCount) {
    return shardCount >= 1 && shardCount <= SLOTS && Integer.bitCount(shardCount) == 1;
  }

  private static int indexOf(ByteString key, char wanted, int from) {
    for (int i = from; i < key.size(); i++) {
      if (key.byteAt(i) == wanted) {
        return i;
      }
    }
    return -1;
  }

  private static int crc16(ByteString bytes, int from, int to) {
    int crc = 0;
    for (int i = from; i < to; i++) {
      crc = ((crc << 8) ^ TABLE[((crc >>> 8) ^ (bytes.byteAt(i) & 0xff)) & 0xff]) & 0xffff;
    }
    return crc;
  }

  /** CRC-16/XMODEM: polynomial 0x1021, initial value 0. */
  private static int[] crcTable() {
    int[] table = new int[256];
    for (int i = 0; i < 256; i++) {
      int crc = i << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
      }
      table[i] = crc & 0xffff;
    }
    Check.that(table[1] == 0x1021, "CRC-16 table");
    return table;
  }
}
