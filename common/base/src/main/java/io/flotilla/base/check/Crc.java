package io.flotilla.base.check;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The CRC32C of bytes that are all at hand. No method moves the position of a buffer. */
public final class Crc {
  private Crc() {}

  public static int of(byte[] bytes) {
    return of(bytes, bytes.length);
  }

  /** Covers the first {@code length} bytes. */
  public static int of(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  /** Covers {@code head}, and then {@code bytes} from the index {@code from} on. */
  public static int of(byte[] head, byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(head, 0, head.length);
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }

  /** Covers the remaining bytes. */
  public static int of(ByteBuffer buffer) {
    return of(buffer, buffer.position(), buffer.limit());
  }

  /** Covers the bytes between two indexes, wherever the buffer's position and limit are. */
  public static int of(ByteBuffer buffer, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(buffer.duplicate().limit(to).position(from));
    return (int) crc.getValue();
  }

  public static int of(ByteString bytes) {
    CRC32C crc = new CRC32C();
    for (ByteBuffer part : bytes.asReadOnlyByteBufferList()) {
      crc.update(part);
    }
    return (int) crc.getValue();
  }
}
