package io.flotilla.shardkv.store.row;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Set;

/**
 * The rows of a store's directory of keys. An entry is a data row of {@link #NAMESPACE}: its key is
 * that of a client's row, and it names that row's namespace. Stateless.
 */
public final class DirectoryEntries {
  /** No cluster has this shard, and it sorts after all others. */
  public static final Namespace NAMESPACE = new Namespace(Integer.MAX_VALUE, 1);

  private DirectoryEntries() {}

  /** Whether this is the directory's own namespace. */
  public static boolean areIn(Namespace namespace) {
    return namespace.shard() == NAMESPACE.shard();
  }

  /** The entry of a key whose row is in {@code owner}. */
  public static Row of(Namespace owner) {
    return Row.of(UnsafeByteOperations.unsafeWrap(Ints.toByteArray(owner.shard())), owner.epoch());
  }

  /** The namespace that an entry names. */
  public static Namespace ownerOf(Row entry) {
    ByteString shard = entry.value();
    return new Namespace(
        Ints.fromBytes(shard.byteAt(0), shard.byteAt(1), shard.byteAt(2), shard.byteAt(3)),
        entry.counter());
  }

  /** The same for an entry with this value and counter. */
  public static Namespace ownerOf(byte[] value, long counter) {
    return new Namespace(Ints.fromByteArray(value), counter);
  }

  /**
   * Whether a checkpoint needs this row of the directory no more, if only {@code owners} have rows
   * in it. The mark goes with the last of them, so that an empty store has no files.
   */
  public static boolean isStale(RowKind kind, Row row, Set<Namespace> owners) {
    return kind == RowKind.DATA ? !owners.contains(ownerOf(row)) : owners.isEmpty();
  }
}
