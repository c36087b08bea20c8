package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.KvCommand.MovedRow;
import io.flotilla.shardkv.rules.command.PieceCursor;
import java.util.ArrayList;
import java.util.List;

/** A piece under construction: its rows and end cursor. Used within one loop step. */
public final class PieceCut {
  /** The approximate overhead of a row in a piece. */
  private static final int ROW_OVERHEAD_BYTES = 16;

  private final int bytesMax;
  private final List<MovedRow> rows = new ArrayList<>();
  private PieceCursor at;
  private long bytes;
  private boolean isFresh = true;

  public PieceCut(PieceCursor from, int bytesMax) {
    this.at = from;
    this.bytesMax = bytesMax;
  }

  PieceCursor at() {
    return at;
  }

  void at(PieceCursor cursor) {
    at = cursor;
  }

  void enter(PieceCursor.Stage stage) {
    at = new PieceCursor(stage, ByteString.EMPTY, at.counter());
  }

  /**
   * Renews the byte budget and admits one row of any size. Otherwise the copy would never finish
   * for a shard with many changes, or with a large row and a change before every piece.
   */
  void extend() {
    bytes = 0;
    isFresh = true;
  }

  public List<MovedRow> rows() {
    return rows;
  }

  /** False if the row does not fit. The first row always fits, also after {@link #extend}. */
  public boolean take(MovedRow row) {
    long more = (long) ROW_OVERHEAD_BYTES + row.key().size() + row.value().size();
    if (!isFresh && bytes + more > bytesMax) {
      return false;
    }
    isFresh = false;
    rows.add(row);
    bytes += more;
    return true;
  }
}
