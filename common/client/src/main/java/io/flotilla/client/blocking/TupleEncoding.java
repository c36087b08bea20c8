package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.Range;
import io.flotilla.client.request.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/**
 * The bytes of a {@link Tuple}; see docs/formats/keys.md. Applications have stored them, so they
 * never change. Pure.
 */
final class TupleEncoding {
  private static final byte TEXT = 1;
  private static final byte NUMBER = 2;
  private static final byte BINARY = 3;
  private static final byte ID = 4;

  /** This byte comes before the brace, because the text could look like the digits of a tag. */
  private static final byte PLAIN_TAG = 5;

  private static final int TERMINATOR_BYTES = 2;

  /** A tag is the encoding of its value in hexadecimal, which keeps the order and has no brace. */
  private static final byte TAG = '{';

  private static final byte TAG_END = '}';

  /** A zero byte in text or bytes is followed by this, and the one that ends them by a zero. */
  private static final byte ESCAPED = (byte) 0xFF;

  private static final int INSTANT_BYTES = Long.BYTES + Integer.BYTES;

  /** How a tuple begins. A query finds only the tuples that begin in the way of its bounds. */
  enum Tagging {
    NONE("no tag", TEXT, PLAIN_TAG),
    PLAIN("Tuple.plainTag", PLAIN_TAG, TAG),
    ENCODED("Tuple.tag", TAG, (byte) (TAG + 1));

    private final String words;
    private final byte from;
    private final byte to;

    Tagging(String words, byte from, byte to) {
      this.words = words;
      this.from = from;
      this.to = to;
    }

    static Tagging of(ByteString tuple) {
      return switch (tuple.isEmpty() ? 0 : tuple.byteAt(0)) {
        case TAG -> ENCODED;
        case PLAIN_TAG -> PLAIN;
        default -> NONE;
      };
    }

    /** The tuples that begin in this way. */
    Range tuples() {
      return Range.all()
          .from(ByteString.copyFrom(new byte[] {from}))
          .to(ByteString.copyFrom(new byte[] {to}));
    }

    @Override
    public String toString() {
      return words;
    }
  }

  private TupleEncoding() {}

  /** An instant is a part of bytes, which every release can read. */
  static ByteString bytesOf(Instant time) {
    ByteBuffer bytes = ByteBuffer.allocate(INSTANT_BYTES);
    bytes.putLong(time.getEpochSecond() ^ Long.MIN_VALUE).putInt(time.getNano());
    return ByteString.copyFrom(bytes.flip());
  }

  static Instant instantOf(ByteString part) {
    if (part.size() != INSTANT_BYTES) {
      throw new ClassCastException("the part is not an instant");
    }
    ByteBuffer bytes = part.asReadOnlyByteBuffer();
    return Instant.ofEpochSecond(bytes.getLong() ^ Long.MIN_VALUE, bytes.getInt());
  }

  static ByteString write(List<Object> parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Object part : parts) {
      if (part instanceof Long number) {
        out.write(NUMBER);
        writeLong(number ^ Long.MIN_VALUE, out);
      } else if (part instanceof UUID id) {
        out.write(ID);
        writeLong(id.getMostSignificantBits(), out);
        writeLong(id.getLeastSignificantBits(), out);
      } else if (part instanceof Tuple.Tag tag) {
        out.write(TAG);
        HexFormat.of()
            .formatHex(write(List.of(tag.value())).toByteArray())
            .chars()
            .forEach(out::write);
        out.write(TAG_END);
      } else if (part instanceof Tuple.PlainTag tag) {
        out.write(PLAIN_TAG);
        out.writeBytes(Utf8.encode("{" + tag.text() + "}").toByteArray());
      } else if (part instanceof ByteString bytes) {
        out.write(BINARY);
        writeEscaped(bytes, out);
      } else {
        out.write(TEXT);
        writeEscaped(Utf8.encode((String) part), out);
      }
    }
    return ByteString.copyFrom(out.toByteArray());
  }

  /** For a tuple that ends with text or bytes, the prefix of those in which that part goes on. */
  static ByteString unterminated(ByteString tuple) {
    return tuple.substring(0, tuple.size() - TERMINATOR_BYTES);
  }

  /**
   * Whether the bytes are empty or begin as a tuple does, which no printable text but a tag's does.
   */
  static boolean mayBegin(ByteString bytes) {
    if (bytes.size() > 1 && bytes.byteAt(0) == TAG) {
      return bytes.byteAt(1) == '0';
    }
    return bytes.isEmpty() || (bytes.byteAt(0) >= TEXT && bytes.byteAt(0) <= PLAIN_TAG);
  }

  private static void writeLong(long bits, ByteArrayOutputStream out) {
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(bits).array());
  }

  private static void writeEscaped(ByteString bytes, ByteArrayOutputStream out) {
    for (byte each : bytes) {
      out.write(each);
      if (each == 0) {
        out.write(ESCAPED);
      }
    }
    out.writeBytes(new byte[TERMINATOR_BYTES]);
  }

  /** Throws if the bytes are not a tuple. */
  static Tuple read(ByteString bytes) {
    ByteBuffer in = bytes.asReadOnlyByteBuffer();
    List<Object> parts = new ArrayList<>();
    while (in.hasRemaining()) {
      parts.add(readPart(in));
    }
    return new Tuple(parts);
  }

  private static Object readPart(ByteBuffer in) {
    return switch (in.get()) {
      case TEXT -> PairCodec.text(readEscaped(in));
      case NUMBER -> in.getLong() ^ Long.MIN_VALUE;
      case BINARY -> readEscaped(in);
      case ID -> new UUID(in.getLong(), in.getLong());
      case PLAIN_TAG -> readPlainTag(in);
      case TAG -> readTag(in);
      default -> throw malformed();
    };
  }

  private static Tuple.PlainTag readPlainTag(ByteBuffer in) {
    if (in.get() != TAG) {
      throw malformed();
    }
    return Tuple.plainTag(PairCodec.text(readToTagEnd(in)));
  }

  private static ByteString readToTagEnd(ByteBuffer in) {
    ByteString.Output bytes = ByteString.newOutput();
    for (byte each = in.get(); each != TAG_END; each = in.get()) {
      bytes.write(each);
    }
    return bytes.toByteString();
  }

  private static Tuple.Tag readTag(ByteBuffer in) {
    String digits = readToTagEnd(in).toStringUtf8();
    ByteBuffer value = ByteBuffer.wrap(HexFormat.of().parseHex(digits));
    Tuple.Tag tag = Tuple.tag(readPart(value));
    if (value.hasRemaining()) {
      throw malformed();
    }
    return tag;
  }

  private static ByteString readEscaped(ByteBuffer in) {
    ByteString.Output bytes = ByteString.newOutput();
    while (true) {
      byte each = in.get();
      if (each == 0) {
        byte mark = in.get();
        if (mark == 0) {
          return bytes.toByteString();
        } else if (mark != ESCAPED) {
          throw malformed();
        }
      }
      bytes.write(each);
    }
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException("the bytes are not a tuple");
  }
}
