package io.flotilla.base.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Converts a stream in another encoding to UTF-8. Invalid input becomes invalid UTF-8 at the same
 * place, so that the reader can name its line. One thread.
 */
final class Utf8Stream extends InputStream {
  private static final int CHARS = 8 << 10;
  private static final String LONE_SURROGATE = "\udc00";
  private static final byte NEVER_IN_UTF_8 = (byte) 0xff;

  private final Reader source;
  private final CharsetEncoder encoder = StandardCharsets.UTF_8.newEncoder();
  private final CharBuffer chars = CharBuffer.allocate(CHARS);
  private final ByteBuffer bytes = ByteBuffer.allocate(3 * CHARS).flip();
  private boolean isAtEnd;

  Utf8Stream(InputStream in, Charset encoding) {
    this.source =
        new InputStreamReader(
            in,
            encoding
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(LONE_SURROGATE));
  }

  @Override
  public int read() throws IOException {
    return fill() ? bytes.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, bytes.remaining());
    bytes.get(target, offset, count);
    return count;
  }

  private boolean fill() throws IOException {
    while (!bytes.hasRemaining() && !isAtEnd) {
      isAtEnd = source.read(chars) < 0;
      chars.flip();
      bytes.clear();
      while (encoder.encode(chars, bytes, isAtEnd).isError()) {
        chars.get();
        bytes.put(NEVER_IN_UTF_8);
      }
      chars.compact();
      bytes.flip();
    }
    return bytes.hasRemaining();
  }
}
