package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.request.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A key of several parts, each text or a number. Tuples sort part by part: numbers by their value,
 * text by its UTF-8 bytes, and text before numbers. Immutable.
 *
 * <pre>{@code scores.scan(Range.prefix(Tuple.of("chess").bytes()).reverse().first(10))}</pre>
 *
 * @param parts each a {@code String} or a {@code Long}. An {@code Integer} becomes a {@code Long}.
 */
public record Tuple(List<Object> parts) {
  private static final byte TEXT = 1;
  private static final byte NUMBER = 2;

  /** A zero byte in text is followed by this, and the zero byte that ends it by another zero. */
  private static final byte ESCAPED = (byte) 0xFF;

  /** Throws INVALID_ARGUMENT for a part of another type. */
  public Tuple {
    parts = parts.stream().map(Tuple::normal).toList();
  }

  /** The tuple of these parts. */
  public static Tuple of(Object... parts) {
    return new Tuple(Arrays.asList(parts));
  }

  /** The part at {@code index}, which must be text. */
  public String text(int index) {
    return (String) parts.get(index);
  }

  /** The part at {@code index}, which must be a number. */
  public long number(int index) {
    return (Long) parts.get(index);
  }

  /** The encoding. It is a prefix of exactly those tuples that begin with the same parts. */
  public ByteString bytes() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Object part : parts) {
      if (part instanceof Long number) {
        out.write(NUMBER);
        out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array());
      } else {
        out.write(TEXT);
        for (byte each : Utf8.encode((String) part)) {
          out.write(each);
          if (each == 0) {
            out.write(ESCAPED);
          }
        }
        out.writeBytes(new byte[2]);
      }
    }
    return ByteString.copyFrom(out.toByteArray());
  }

  static Tuple parse(ByteString bytes) {
    ByteBuffer in = bytes.asReadOnlyByteBuffer();
    List<Object> parts = new ArrayList<>();
    while (in.hasRemaining()) {
      switch (in.get()) {
        case NUMBER -> parts.add(in.getLong() ^ Long.MIN_VALUE);
        case TEXT -> parts.add(parseText(in));
        default -> throw new IllegalArgumentException("the bytes are not a tuple");
      }
    }
    return new Tuple(parts);
  }

  private static String parseText(ByteBuffer in) {
    ByteString.Output text = ByteString.newOutput();
    while (true) {
      byte each = in.get();
      if (each == 0) {
        byte mark = in.get();
        if (mark == 0) {
          return PairCodec.text(text.toByteString());
        } else if (mark != ESCAPED) {
          throw new IllegalArgumentException("the bytes are not a tuple");
        }
      }
      text.write(each);
    }
  }

  private static Object normal(Object part) {
    if (part instanceof Integer number) {
      return number.longValue();
    } else if (part instanceof String || part instanceof Long) {
      return part;
    }
    throw new FlotillaException(
        Code.INVALID_ARGUMENT, "a part of a tuple is a String, Long or Integer, but not " + part);
  }
}
