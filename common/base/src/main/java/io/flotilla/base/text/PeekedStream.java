package io.flotilla.base.text;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * A stream whose first bytes are read ahead, to find its {@link Signature}.
 *
 * <p>The writer of a pipe may wait for the response to its first line. So this never asks for more
 * while it has bytes to return, which a {@code PushbackInputStream} does. One thread.
 */
final class PeekedStream extends InputStream {
  private final InputStream in;
  private final byte[] head = new byte[Signature.BYTES];
  private int start;
  private int end;

  /** A terminal reports the end of its input only once. */
  private boolean isAtEnd;

  PeekedStream(InputStream in) {
    this.in = in;
  }

  /** Call it once, before the first read. */
  Signature peek() throws IOException {
    Signature signature;
    do {
      int count = in.read(head, end, head.length - end);
      isAtEnd = count < 0;
      end += Math.max(0, count);
      signature = new Signature(Arrays.copyOf(head, end));
    } while (!isAtEnd && !signature.isConclusive());
    return signature;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (start == end) {
      return isAtEnd ? -1 : in.read(target, offset, length);
    }
    int count = Math.min(length, end - start);
    System.arraycopy(head, start, target, offset, count);
    start += count;
    return count;
  }
}
