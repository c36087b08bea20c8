package io.flotilla.base.text;

import com.google.common.primitives.Bytes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** What the first bytes of a file say about its format. */
final class Signature {
  static final int BYTES = 4 << 10;

  /** UTF-32 comes first: its little-endian byte order mark begins with that of UTF-16. */
  private static final List<Charset> UNICODE =
      List.of(
          Charset.forName("UTF-32LE"),
          Charset.forName("UTF-32BE"),
          StandardCharsets.UTF_16LE,
          StandardCharsets.UTF_16BE,
          StandardCharsets.UTF_8);

  private static final List<Binary> BINARIES =
      List.of(
          compressed("1f8b08", "gzip", "zcat"),
          compressed("28b52ffd", "zstd", "zstdcat"),
          compressed("fd377a585a00", "xz", "xzcat"),
          compressed("425a683.314159265359", "bzip2", "bzcat"),
          new Binary("504b0304", "a zip archive or a workbook: unpack it or save it as text"),
          new Binary("d0cf11e0a1b11ae1", "an Office document: save it as text"));

  private final byte[] head;
  private final String hex;

  /** Takes the first {@link #BYTES} bytes of a file, or as many as have arrived. */
  Signature(byte[] head) {
    this.head = head;
    this.hex = HexFormat.of().formatHex(head);
  }

  /**
   * Whether no more bytes are needed. A line is enough, unless it may be unmarked UTF-16 or UTF-32.
   */
  boolean isConclusive() {
    return head.length == BYTES
        || (Bytes.contains(head, (byte) '\n')
            && (declared().isPresent() || !Bytes.contains(head, (byte) 0)));
  }

  /** The encoding that a byte order mark declares. */
  Optional<Charset> declared() {
    return UNICODE.stream()
        .filter(each -> hex.startsWith(HexFormat.of().formatHex("\ufeff".getBytes(each))))
        .findFirst();
  }

  void refuseBinary() throws TextException {
    for (Binary binary : BINARIES) {
      if (hex.matches(binary.hexPattern() + ".*")) {
        throw new TextException(1, "the file is " + binary.description());
      }
    }
  }

  /** UTF-16 and UTF-32 without a mark would pass as UTF-8 with zero bytes in it. */
  void refuseUnmarked() throws TextException {
    for (Charset each : UNICODE) {
      if (!each.equals(StandardCharsets.UTF_8) && isText(new String(head, each))) {
        throw new TextException(
            1, "the file looks like " + each + " without a byte order mark: save it as UTF-8");
      }
    }
  }

  /** Every format has a line end, a tab or a colon. The last character may be cut off. */
  private boolean isText(String text) {
    String separators = Bytes.contains(head, (byte) '\n') ? "\n" : "\t:";
    return text.chars().anyMatch(each -> separators.indexOf(each) >= 0)
        && text.chars()
            .limit(text.length() - 1L)
            .allMatch(each -> each < ' ' ? "\t\r\n".indexOf(each) >= 0 : each != 0xfffd);
  }

  private static Binary compressed(String hexPattern, String format, String tool) {
    return new Binary(
        hexPattern, "compressed (" + format + "): unpack it, or pipe it in with " + tool);
  }

  private record Binary(String hexPattern, String description) {}
}
