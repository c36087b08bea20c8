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
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Stores sessions as ordinary rows, so that they are checkpointed and moved together with the
 * effects of their operations. On the group's loop.
 */
public final class SessionRows {
  /** Shards share the places of {@link #last}. */
  private static final int PLACES = 256;

  /** No memory budget counts the rows in {@link #last}, so they must be small. */
  private static final int LAST_BYTES_MAX = 1 << 10;

  private final ShardRows rows;

  /**
   * The row that each shard has written last, decoded. It only stands in for the same bytes from
   * the store, so no move, snapshot or expiry can make it stale.
   */
  private SessionRow[] last = new SessionRow[0];

  SessionRows(ShardRows rows) {
    this.rows = rows;
  }

  /** The row under a session's {@link #key}. */
  Optional<SessionRow> get(Namespace namespace, ByteString key) throws StoreDamage {
    Optional<Row> row = rows.get(namespace, RowKind.SESSION, key);
    if (row.isEmpty()) {
      return Optional.empty();
    }
    int place = namespace.shard() % PLACES;
    if (place < last.length && last[place].encode().equals(row.get().value())) {
      return Optional.of(last[place]);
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
    if (last.length == 0) {
      last = new SessionRow[PLACES];
      Arrays.fill(last, SessionRow.NEW);
    }
    if (row.encode().size() <= LAST_BYTES_MAX) {
      last[namespace.shard() % PLACES] = row;
    }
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
