package io.flotilla.base.text;

import com.google.protobuf.ByteString;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/** Writes any bytes as one line. {@code \\} is a backslash, and {@code \xHH} is one byte. Pure. */
public final class KeyText {
  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");
  private static final int BYTE_ORDER_MARK = 0xfeff;

  private KeyText() {}

  /** The text for a table or a page, where no character may reorder its neighbours either. */
  public static String of(ByteString key) {
    return escaped(key, Printable::steers);
  }

  /** A key as a part of a message. A key that is text looks like any other text there. */
  public static String quoted(ByteString key) {
    String tag = TupleTagText.after(key);
    return "'"
        + (tag.isEmpty() && key.isValidUtf8() ? Printable.of(key.toStringUtf8()) : of(key))
        + "'"
        + tag;
  }

  /** The text for {@code bytes}, without the characters that are {@code unwanted}. */
  public static String escaped(ByteString bytes, IntPredicate unwanted) {
    boolean isText = bytes.isValidUtf8();
    StringBuilder text = new StringBuilder();
    Charset charset = isText ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
    bytes
        .toString(charset)
        .codePoints()
        .forEach(point -> {
          if (point == '\\') {
            text.append("\\\\");
          } else if (unwanted.test(point) || point == BYTE_ORDER_MARK || (!isText && point > '~')) {
            ESCAPES.formatHex(text, Character.toString(point).getBytes(charset));
          } else {
            text.appendCodePoint(point);
          }
        });
    return text.toString();
  }
}
