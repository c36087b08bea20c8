package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.RowSource;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores sessions as ordinary rows, so that they are checkpointed and moved together with the
 * effects of their operations. Stateless; on the group's loop.
 */
public final class SessionRows {

  private final ShardRows rows;

  SessionRows(ShardRows rows) {
    this.rows = rows;
  }

  /** The row under a session's {@link #key}. */
  Optional<SessionRow> get(Namespace namespace, ByteString key) throws StoreDamage {
    Optional<Row> row = rows.get(namespace, RowKind.SESSION, key);
    if (row.isEmpty()) {
      return Optional.empty();
    }
    Optional<SessionRow> decoded = SessionRow.decode(row.get().value());
    if (decoded.isEmpty()) {
      // Without the record an operation could run twice, which is as bad as a lost row.
      throw new StoreDamage(namespace.toString(), "session row of " + session(key));
    }
    return decoded;
  }

  /** Whether the operation has been executed, or has been given up by its client. */
  public static boolean isOver(ShardRows rows, Namespace namespace, OpId id) throws StoreDamage {
    SessionRow row = new SessionRows(rows).get(namespace, key(id.session())).orElse(SessionRow.NEW);
    return id.seq() < row.firstIncomplete() || row.answer(id.seq()).isPresent();
  }

  void put(Namespace namespace, ByteString key, SessionRow row) {
    rows.put(namespace, RowKind.SESSION, key, Row.of(row.encode(), 0));
  }

  /**
   * Removes at most {@code max} session rows of blocks below {@code block}. Leftover rows are
   * harmless, because the shard's watermark refuses those sessions anyway.
   *
   * @return the number of rows removed
   */
  long removeBefore(Namespace namespace, long block, long max) throws StoreDamage {
    List<ByteString> over = before(rows, namespace, block, max);
    for (ByteString key : over) {
      rows.remove(namespace, RowKind.SESSION, key);
    }
    return over.size();
  }

  /** The keys that {@link #removeBefore} would remove. */
  public static List<ByteString> before(RowSource rows, Namespace namespace, long block, long max)
      throws StoreDamage {
    if (max == 0) {
      return List.of(); // Opening a scan visits all session rows in memory.
    }
    List<ByteString> over = new ArrayList<>();
    RowCursor cursor = rows.scan(namespace, RowKind.SESSION, ByteString.EMPTY);
    while (over.size() < max
        && cursor.next()
        && cursor.key().size() == Limits.SESSION_KEY_BYTES
        && session(cursor.key()) >>> OpId.OFFSET_BITS < block) {
      over.add(cursor.key());
    }
    return over;
  }

  public static ByteString key(long session) {
    byte[] bytes = new byte[Limits.SESSION_KEY_BYTES];
    for (int i = 0; i < Limits.SESSION_KEY_BYTES; i++) {
      bytes[i] = (byte) (session >>> (Long.SIZE - Byte.SIZE * (i + 1)));
    }
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  private static long session(ByteString key) {
    return key.asReadOnlyByteBuffer().getLong();
  }
}
