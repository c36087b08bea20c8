package io.flotilla.bench.drill.history;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.zip.CRC32;

/**
 * Large values with short names in the history. Immutable.
 *
 * <p>The padding follows from the name, so a read can compare every byte. A value that differs is
 * recorded as one that nobody has written, which the checker reports as a violation.
 */
final class PaddedValues {
  private static final String SEPARATOR = "~";
  private static final int NAME_BYTES_MAX = 32;

  /** Far more than the appends to one key add up to. */
  private static final int UNPADDED_BYTES_MAX = 64 << 10;

  /** The padding starts at one of so many places in {@link #letters}. */
  private static final int STARTS = 1 << 20;

  private final int valueBytes;
  private final ByteString letters;

  /** With 0 bytes, all values stay as they are. */
  PaddedValues(int valueBytes) {
    this.valueBytes = valueBytes;
    byte[] noise = new byte[valueBytes == 0 ? 0 : STARTS + valueBytes];
    new SplittableRandom(1).nextBytes(noise);
    this.letters = ByteString.copyFrom(Base64.getEncoder().encode(noise));
  }

  /** The value to store. A name is never shortened, because it must stay unique. */
  ByteString stored(String name) {
    ByteString head = ByteString.copyFromUtf8(name + SEPARATOR);
    if (head.size() > valueBytes) {
      return ByteString.copyFromUtf8(name);
    }
    int start = new SplittableRandom(name.hashCode()).nextInt(STARTS);
    return head.concat(letters.substring(start, start + valueBytes - head.size()));
  }

  /** What the history says for a value that was stored or read. */
  String recorded(ByteString value) {
    if (valueBytes == 0) {
      return value.toStringUtf8();
    }
    String head = value.substring(0, Math.min(value.size(), NAME_BYTES_MAX)).toStringUtf8();
    int end = head.indexOf(SEPARATOR);
    if (end < 0 && value.size() <= UNPADDED_BYTES_MAX) {
      return value.toStringUtf8();
    }
    if (end >= 0 && value.equals(stored(head.substring(0, end)))) {
      return head.substring(0, end + 1) + valueBytes;
    }
    CRC32 sum = new CRC32();
    sum.update(value.asReadOnlyByteBuffer());
    return String.format(
        Locale.ROOT,
        "damaged: %d bytes with CRC %08x, from %s",
        value.size(),
        sum.getValue(),
        head);
  }
}
