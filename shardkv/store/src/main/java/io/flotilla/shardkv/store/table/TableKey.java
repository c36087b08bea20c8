package io.flotilla.shardkv.store.table;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.DirectoryEntries;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKind;
import java.nio.ByteBuffer;

/**
 * The key of a row in a table file: shard, epoch, kind, key. As unsigned bytes it sorts by
 * namespace, kind and key; the epoch's sign bit is flipped for that. Stateless.
 */
public final class TableKey {
  /** The bytes before the client's part. */
  static final int PREFIX_BYTES = 4 + 8 + 1;

  private TableKey() {}

  public static byte[] of(Namespace namespace, RowKind kind, ByteString key) {
    byte[] bytes = new byte[PREFIX_BYTES + key.size()];
    writePrefix(bytes, namespace, kind.code());
    key.copyTo(bytes, PREFIX_BYTES);
    return bytes;
  }

  /** A key below all keys of a namespace, and above those of all lower ones. */
  public static byte[] startOf(Namespace namespace) {
    byte[] bytes = new byte[PREFIX_BYTES];
    writePrefix(bytes, namespace, (byte) 0);
    return bytes;
  }

  /** The exclusive upper bound for the keys of a namespace and kind. */
  public static byte[] endOf(Namespace namespace, RowKind kind) {
    byte[] bytes = new byte[PREFIX_BYTES];
    writePrefix(bytes, namespace, (byte) (kind.code() + 1));
    return bytes;
  }

  /** A key above all others, because a shard number is not negative. */
  public static byte[] aboveAll() {
    return new byte[] {(byte) 0xff};
  }

  /** The client's part of such a key. */
  public static ByteString keyOf(byte[] tableKey) {
    return ByteString.copyFrom(tableKey, PREFIX_BYTES, tableKey.length - PREFIX_BYTES);
  }

  /** The length of that part. */
  public static int keyBytes(byte[] tableKey) {
    return tableKey.length - PREFIX_BYTES;
  }

  public static Namespace namespaceOf(byte[] tableKey) {
    ByteBuffer prefix = ByteBuffer.wrap(tableKey);
    return new Namespace(prefix.getInt(), prefix.getLong() ^ Long.MIN_VALUE);
  }

  public static RowKind kindOf(byte[] tableKey) {
    return RowKind.ofCode(tableKey[PREFIX_BYTES - 1]);
  }

  static boolean isOfDirectory(byte[] tableKey) {
    return tableKey.length >= PREFIX_BYTES
        && Ints.fromByteArray(tableKey) == DirectoryEntries.NAMESPACE.shard();
  }

  private static void writePrefix(byte[] bytes, Namespace namespace, byte kind) {
    ByteBuffer.wrap(bytes)
        .putInt(namespace.shard())
        .putLong(namespace.epoch() ^ Long.MIN_VALUE)
        .put(kind);
  }
}
