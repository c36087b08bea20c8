package io.flotilla.shardkv.watch;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.v1.KeyEvent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Changes packed into one array. They are copies, so history keeps no network buffer alive and
 * gives the garbage collector nothing to trace.
 */
final class HistoryPage {
  private static final int KEY_LENGTH_AT = Long.BYTES;
  private static final int VALUE_LENGTH_AT = KEY_LENGTH_AT + Integer.BYTES;
  private static final int KEY_AT = VALUE_LENGTH_AT + Integer.BYTES;

  /** Negative value lengths. */
  private static final int DELETED = -1;

  private static final int EXPIRED = -2;

  /** The segments that have changes here. */
  final List<Segment> segments = new ArrayList<>();

  private final byte[] bytes;
  private final ByteBuffer buffer;

  HistoryPage(int capacity) {
    this.bytes = new byte[capacity];
    this.buffer = ByteBuffer.wrap(bytes);
  }

  static int sizeOf(ByteString key, Optional<Row> after) {
    return KEY_AT + key.size() + (after.isPresent() ? after.get().value().size() : 0);
  }

  int capacity() {
    return bytes.length;
  }

  int remaining() {
    return buffer.remaining();
  }

  void clear() {
    buffer.clear();
    segments.clear();
  }

  /** Appends a change and returns its offset. */
  int add(ByteString key, long previous, Optional<Row> after, boolean isExpired) {
    int offset = buffer.position();
    int removal = isExpired ? EXPIRED : DELETED;
    buffer
        .putLong(previous)
        .putInt(key.size())
        .putInt(after.isPresent() ? after.get().value().size() : removal);
    key.copyTo(buffer);
    if (after.isPresent()) {
      after.get().value().copyTo(buffer);
    }
    return offset;
  }

  /** The key's version before the change; 0 if it was absent. */
  long previous(int offset) {
    return buffer.getLong(offset);
  }

  boolean matches(int offset, byte[] key, boolean isPrefix) {
    int length = buffer.getInt(offset + KEY_LENGTH_AT);
    int start = offset + KEY_AT;
    return (isPrefix ? length >= key.length : length == key.length)
        && Arrays.equals(bytes, start, start + key.length, key, 0, key.length);
  }

  KeyEvent event(int offset, long version) {
    int keyLength = buffer.getInt(offset + KEY_LENGTH_AT);
    int valueLength = buffer.getInt(offset + VALUE_LENGTH_AT);
    return KeyEvent.newBuilder()
        .setKey(ByteString.copyFrom(bytes, offset + KEY_AT, keyLength))
        .setValue(ByteString.copyFrom(bytes, offset + KEY_AT + keyLength, Math.max(0, valueLength)))
        .setVersion(version)
        .setDeleted(valueLength < 0)
        .setExpired(valueLength == EXPIRED)
        .build();
  }
}
