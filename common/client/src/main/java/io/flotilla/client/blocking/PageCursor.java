package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.ScanRequest;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The text with which a {@link Page} is continued; see docs/formats/keys.md. Whatever a cursor
 * holds, it cannot lead out of its range. Pure.
 */
final class PageCursor {
  private static final byte VERSION = 1;
  private static final int HEAD_BYTES = 1 + Integer.BYTES;

  private PageCursor() {}

  /** The cursor after {@code key}. Both arguments have the prefix of the store. */
  static String write(ScanRequest scan, ByteString key) {
    ByteString rest = key.substring(scan.getPrefix().size());
    ByteBuffer cursor = ByteBuffer.allocate(HEAD_BYTES + rest.size());
    cursor.put(VERSION).putInt(checksum(scan, rest));
    rest.copyTo(cursor);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(cursor.array());
  }

  /** The key of a cursor. Throws INVALID_ARGUMENT unless it was written for this range. */
  static ByteString read(ScanRequest scan, String cursor) {
    return decode(cursor)
        .filter(bytes -> bytes.size() >= HEAD_BYTES)
        .map(bytes -> scan.getPrefix().concat(bytes.substring(HEAD_BYTES)))
        .filter(key -> write(scan, key).equals(cursor))
        .orElseThrow(() -> Requests.invalid("the cursor is damaged, or belongs to another range"));
  }

  private static Optional<ByteString> decode(String cursor) {
    try {
      return Optional.of(ByteString.copyFrom(Base64.getUrlDecoder().decode(cursor)));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private static int checksum(ScanRequest scan, ByteString rest) {
    CRC32C crc = new CRC32C();
    crc.update(scan.getReverse() ? 1 : 0);
    for (ByteString part : List.of(scan.getPrefix(), scan.getFrom(), scan.getTo(), rest)) {
      crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.size()).array());
      crc.update(part.toByteArray());
    }
    return (int) crc.getValue();
  }
}
