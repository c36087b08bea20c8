package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;

/** A data row without its value. */
public record KeyHead(ByteString key, RowHead head) {
  /** Takes the keys of a range one by one. */
  public interface Visitor {
    void visit(KeyHead next);
  }
}
