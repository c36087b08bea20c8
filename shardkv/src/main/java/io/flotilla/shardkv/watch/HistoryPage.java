package io.flotilla.shardkv.watch;

import com.google.protobuf.ByteString;
import io.flotilla.v1.KeyEvent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Changes packed into one array. They are copies, so history keeps no network buffer alive and
 * gives the garbage collector nothing to trace. The history's files hold the same bytes.
 *
 * <p>A previous value is no part of its change, because release 0.8 would take it for the next
 * change. In memory it follows its change, and in a file the last change of its run.
 */
final class HistoryPage {
  private static final int FLAGS_AT = Long.BYTES;
  private static final int KEY_LENGTH_AT = FLAGS_AT + Short.BYTES;
  private static final int VALUE_LENGTH_AT = KEY_LENGTH_AT + Short.BYTES;
  private static final int KEY_AT = VALUE_LENGTH_AT + Integer.BYTES;

  private static final int DELETED = 1;
  private static final int EXPIRED = 2;
  private static final int HAS_DEADLINE = 4;
  private static final int JOINED = 8;
  private static final int HAS_ERAS = 16;
  private static final int REWRITE = 32;
  private static final int COLLECTION = 64;
  private static final int HAS_PREVIOUS = 128;
  private static final int ERAS_BYTES = 2 * Integer.BYTES;

  /** The segments that have changes here. */
  final List<Segment> segments = new ArrayList<>();

  private final byte[] bytes;
  private final ByteBuffer buffer;

  HistoryPage(int capacity) {
    this(new byte[capacity]);
  }

  /** For reading the changes in {@code bytes}. */
  HistoryPage(byte[] bytes) {
    this.bytes = bytes;
    this.buffer = ByteBuffer.wrap(bytes);
  }

  static int sizeOf(AppliedChange change) {
    return KEY_AT
        + change.key().size()
        + change.value().orElse(ByteString.EMPTY).size()
        + (change.deadline() == 0 ? 0 : Long.BYTES)
        + (change.hasEras() ? ERAS_BYTES : 0)
        + (change.previousValue().isEmpty()
            ? 0
            : Integer.BYTES + change.previousValue().get().size());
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
  int add(AppliedChange change) {
    int offset = buffer.position();
    ByteString value = change.value().orElse(ByteString.EMPTY);
    int flags =
        (change.value().isEmpty() ? DELETED : 0)
            | (change.isExpired() ? EXPIRED : 0)
            | (change.deadline() == 0 ? 0 : HAS_DEADLINE)
            | (change.isRewrite() ? REWRITE : 0)
            | (change.isCollection() ? COLLECTION : 0)
            | (change.previousValue().isEmpty() ? 0 : HAS_PREVIOUS)
            | (change.isJoined() ? JOINED : 0)
            | (change.hasEras() ? HAS_ERAS : 0);
    buffer
        .putLong(change.previous())
        .putShort((short) flags)
        .putShort((short) change.key().size())
        .putInt(value.size());
    change.key().copyTo(buffer);
    value.copyTo(buffer);
    if (change.deadline() != 0) {
      buffer.putLong(change.deadline());
    }
    if (change.hasEras()) {
      buffer.putInt(change.eraBefore()).putInt(change.era());
    }
    if (change.previousValue().isPresent()) {
      ByteString before = change.previousValue().get();
      before.copyTo(buffer.putInt(before.size()));
    }
    return offset;
  }

  /** The offset behind a change. */
  int endOf(int offset) {
    return valueEnd(offset)
        + (has(offset, HAS_DEADLINE) ? Long.BYTES : 0)
        + (has(offset, HAS_ERAS) ? ERAS_BYTES : 0);
  }

  int eraBefore(int offset) {
    return has(offset, HAS_ERAS) ? buffer.getInt(endOf(offset) - ERAS_BYTES) : 0;
  }

  int era(int offset) {
    return has(offset, HAS_ERAS) ? buffer.getInt(endOf(offset) - Integer.BYTES) : 0;
  }

  /** The packed bytes of a change, until the page is cleared. */
  ByteBuffer packed(int offset) {
    return ByteBuffer.wrap(bytes, offset, endOf(offset) - offset);
  }

  /** The packed previous value of a change in memory; empty if it has none. */
  ByteBuffer packedPrevious(int offset) {
    int at = endOf(offset);
    return ByteBuffer.wrap(bytes, at, previousBytes(offset, at));
  }

  /** The packed size of a change's previous value, which is at {@code previousAt} if it has one. */
  int previousBytes(int offset, int previousAt) {
    return has(offset, HAS_PREVIOUS) ? Integer.BYTES + buffer.getInt(previousAt) : 0;
  }

  /** The key's version before the change; 0 if it was absent. */
  long previous(int offset) {
    return buffer.getLong(offset);
  }

  /** See {@link AppliedChange#isJoined}. */
  boolean isJoined(int offset) {
    return has(offset, JOINED);
  }

  boolean matches(int offset, byte[] key, boolean isPrefix) {
    int length = buffer.getShort(offset + KEY_LENGTH_AT);
    int start = offset + KEY_AT;
    return (isPrefix ? length >= key.length : length == key.length)
        && Arrays.equals(bytes, start, start + key.length, key, 0, key.length);
  }

  ByteString key(int offset) {
    return ByteString.copyFrom(bytes, offset + KEY_AT, buffer.getShort(offset + KEY_LENGTH_AT));
  }

  KeyEvent.Builder event(int offset, long version) {
    int keyLength = buffer.getShort(offset + KEY_LENGTH_AT);
    int valueAt = offset + KEY_AT + keyLength;
    return KeyEvent.newBuilder()
        .setKey(key(offset))
        .setValue(ByteString.copyFrom(bytes, valueAt, valueEnd(offset) - valueAt))
        .setVersion(version)
        .setDeleted(has(offset, DELETED))
        .setExpired(has(offset, EXPIRED))
        .setRewritten(has(offset, REWRITE))
        .setCollection(has(offset, COLLECTION))
        .setCreated(previous(offset) == 0)
        .setExpiresAtMs(has(offset, HAS_DEADLINE) ? buffer.getLong(valueEnd(offset)) : 0);
  }

  /** Adds what the key held before. Without a kept value, only its version tells of an absence. */
  void addPrevious(int offset, int previousAt, KeyEvent.Builder event) {
    if (has(offset, HAS_PREVIOUS)) {
      int length = buffer.getInt(previousAt);
      event
          .setPreviousState(KeyEvent.PreviousState.KEPT)
          .setPreviousValue(ByteString.copyFrom(bytes, previousAt + Integer.BYTES, length));
    } else if (previous(offset) == 0) {
      event.setPreviousState(KeyEvent.PreviousState.NONE);
    }
  }

  private int valueEnd(int offset) {
    return offset
        + KEY_AT
        + buffer.getShort(offset + KEY_LENGTH_AT)
        + buffer.getInt(offset + VALUE_LENGTH_AT);
  }

  private boolean has(int offset, int flag) {
    return (buffer.getShort(offset + FLAGS_AT) & flag) != 0;
  }
}
