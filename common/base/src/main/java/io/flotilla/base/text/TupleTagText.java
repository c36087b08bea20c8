package io.flotilla.base.text;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says which value the tag of a tuple stands for. Such a tag is stored in hexadecimal (see
 * docs/formats/keys.md), so nobody recognizes a customer in it. The stored form is always shown
 * too, because every command accepts it. Pure.
 */
public final class TupleTagText {
  /**
   * The first brace begins the tag: text or bytes with their escaped zeros, a number, or a UUID.
   */
  private static final Pattern STORED =
      Pattern.compile(
          "[^{]*+\\{(0[13](00ff|(?!00)[0-9a-f]{2})*+0000|02[0-9a-f]{16}|04[0-9a-f]{32})}");

  private static final HexFormat HEX = HexFormat.of();

  private TupleTagText() {}

  /** A text such as {@code Tuple.tag("ACME")}, if the key has the tag of a tuple. */
  public static Optional<String> of(ByteString key) {
    Matcher tag = STORED.matcher(key.toString(StandardCharsets.ISO_8859_1));
    return tag.lookingAt()
        ? Optional.of("Tuple.tag(" + valueOf(ByteBuffer.wrap(HEX.parseHex(tag.group(1)))) + ")")
        : Optional.empty();
  }

  /** The same in parentheses, to follow the key in a message. It is empty for other keys. */
  public static String after(ByteString key) {
    return of(key).map(text -> " (" + text + ")").orElse("");
  }

  private static String valueOf(ByteBuffer part) {
    return switch (part.get()) {
      case 1 -> '"' + KeyText.of(unescaped(part)) + '"';
      case 2 -> Long.toString(part.getLong() ^ Long.MIN_VALUE);
      case 3 -> "0x" + HEX.formatHex(unescaped(part).toByteArray());
      default -> new UUID(part.getLong(), part.getLong()).toString();
    };
  }

  private static ByteString unescaped(ByteBuffer part) {
    ByteString.Output bytes = ByteString.newOutput();
    for (byte each = part.get(); each != 0 || part.get() != 0; each = part.get()) {
      bytes.write(each);
    }
    return bytes.toByteString();
  }
}
