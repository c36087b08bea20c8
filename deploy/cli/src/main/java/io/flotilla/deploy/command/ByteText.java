package io.flotilla.deploy.command;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Converts bytes to text and back without loss. Valid UTF-8 is decoded. Any other byte becomes an
 * unpaired surrogate from U+DC80 to U+DCFF, which valid text never contains.
 */
public final class ByteText {
  private static final char FIRST = '\udc80';
  private static final char LAST = '\udcff';
  private static final String ROOT = "file:///";

  private ByteText() {}

  /** The text that stands for {@code bytes}. */
  public static String of(byte[] bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CoderResult result = decoder.decode(in, out, true);
    while (result.isError()) {
      out.put((char) (0xdc00 | (in.get() & 0xff)));
      result = decoder.decode(in, out, true);
    }
    return out.flip().toString();
  }

  /** The bytes that {@code text} stands for. */
  public static byte[] bytes(String text) {
    if (text.chars().noneMatch(each -> each >= FIRST && each <= LAST)) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    text.codePoints()
        .forEach(
            point -> {
              if (point >= FIRST && point <= LAST) {
                bytes.write(point);
              } else {
                bytes.writeBytes(Character.toString(point).getBytes(StandardCharsets.UTF_8));
              }
            });
    return bytes.toByteArray();
  }

  /**
   * The path with exactly these bytes. It is built from a URI, because a path built from text uses
   * the locale's encoding, which may lack a character.
   */
  public static Path path(String text) {
    Path path = exactPath(text);
    boolean isCwdLost = System.getProperty("user.dir", "").contains("\ufffd");
    return isCwdLost && !path.isAbsolute() ? workingDirectory().resolve(path) : path;
  }

  /** The JVM resolves relative paths against the decoded name, which is another directory. */
  private static Path workingDirectory() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/cwd"));
    } catch (IOException notKept) {
      throw CommandFailure.usage("the working directory's name is not UTF-8; give absolute paths");
    }
  }

  private static Path exactPath(String text) {
    if (File.separatorChar != '/' || isAscii(text)) {
      return Path.of(text);
    }
    StringBuilder uri = new StringBuilder(ROOT);
    for (byte each : bytes(text.startsWith("/") ? text.substring(1) : text)) {
      if (each == '/') {
        uri.append('/');
      } else {
        uri.append('%').append(HexFormat.of().toHexDigits(each));
      }
    }
    Path found = Path.of(URI.create(uri.toString()));
    return text.startsWith("/") ? found : found.subpath(0, found.getNameCount());
  }

  static boolean isAscii(String text) {
    return text.chars().allMatch(each -> each < 0x80);
  }
}
