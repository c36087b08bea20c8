package io.flotilla.base.text;

import com.google.common.base.Utf8;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The lines of a text file in UTF-8, without line ends and byte order marks.
 *
 * <p>LF and CRLF end a line. CR alone does so only in a file without LF, because elsewhere it can
 * be data. Memory is bounded by {@link #LINE_BYTES_MAX}. One thread; the caller closes the stream.
 */
public final class TextLines {
  /** Fits two values of 1 MiB in which every byte is escaped. */
  public static final int LINE_BYTES_MAX = 16 << 20;

  private static final byte[] MARK = "\ufeff".getBytes(StandardCharsets.UTF_8);

  private final InputStream in;

  private final boolean isRaw;
  private byte[] buffer = new byte[1 << 16];
  private int start;
  private int end;
  private boolean isAtEnd;
  private byte separator = '\n';
  private long line;

  private TextLines(InputStream in, boolean isRaw) {
    this.in = in;

    this.isRaw = isRaw;
  }

  /** Reads UTF-8. */
  public static TextLines of(InputStream in) {
    return new TextLines(in, false);
  }

  /** Splits at LF and changes nothing. */
  public static TextLines raw(InputStream in) {
    return new TextLines(in, true);
  }

  /** The next line, which must be valid text; empty after the last. */
  public Optional<String> next() throws IOException {
    Optional<byte[]> found = nextBytes();
    if (found.isPresent() && !Utf8.isWellFormed(found.get())) {
      throw new TextException(line, "not UTF-8: save the file as UTF-8 text");
    }
    return found.map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  /** Like {@link #next}, but skips lines that hold only white space. */
  public Optional<String> nextNonBlank() throws IOException {
    Optional<String> found = next();
    while (found.isPresent() && found.get().isBlank()) {
      found = next();
    }
    return found;
  }

  /** The next line. It can hold any bytes. */
  public Optional<byte[]> nextBytes() throws IOException {
    if (start == end && !fill()) {
      return Optional.empty();
    }
    line++;
    int length = lineLength();
    if (line == 1 && !isRaw && start + length == end) {
      separator = '\r';
      length = lineLength();
    }
    if (length > LINE_BYTES_MAX) {
      throw new TextException(line, "the line is longer than 16 MiB");
    }
    int from = start;
    int to = start + length;
    start = Math.min(end, to + 1);
    return Optional.of(isRaw ? Arrays.copyOfRange(buffer, from, to) : content(from, to));
  }

  /** The number of the line that was returned last; the first is 1. */
  public long line() {
    return line;
  }

  /** Concatenated files have a mark on later lines; a file converted twice has CR CR LF. */
  private byte[] content(int from, int to) {
    while (to - from >= MARK.length
        && Arrays.equals(buffer, from, from + MARK.length, MARK, 0, MARK.length)) {
      from += MARK.length;
    }
    while (to > from && buffer[to - 1] == '\r') {
      to--;
    }
    return Arrays.copyOfRange(buffer, from, to);
  }

  /** The bytes up to the line's end or the file's end, or one more than the bound. */
  private int lineLength() throws IOException {
    int length = 0;
    do {
      for (int at = start + length; at < end; at++) {
        if (buffer[at] == '\n' || buffer[at] == separator) {
          return at - start;
        }
      }
      length = end - start;
    } while (length <= LINE_BYTES_MAX && fill());
    return length;
  }

  private boolean fill() throws IOException {
    if (isAtEnd) {
      return false;
    }
    if (start > 0) {
      System.arraycopy(buffer, start, buffer, 0, end - start);
      end -= start;
      start = 0;
    } else if (end == buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.min(2 * end, LINE_BYTES_MAX + 1));
    }
    int count = in.read(buffer, end, buffer.length - end);
    isAtEnd = count < 0;
    end += Math.max(0, count);
    return !isAtEnd;
  }
}
