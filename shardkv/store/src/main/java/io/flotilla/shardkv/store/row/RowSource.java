package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;

/** Rows that can be walked in unsigned order of keys. */
public interface RowSource {
  /** Walks the rows of a namespace and kind from a key on. */
  RowCursor scan(Namespace namespace, RowKind kind, ByteString fromInclusive);
}
