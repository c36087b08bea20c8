package io.flotilla.base.tls;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.TextLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The file of a password, a token or a key. Its methods throw {@link TlsFileException}.
 *
 * @param name stands for the path in messages, because that may be a secret given by mistake
 */
public record SecretFile(String name, Path path) {
  private static final int BYTES_MAX = 4096;
  private static final ByteString BYTE_ORDER_MARK = ByteString.copyFromUtf8("\ufeff");
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\t]]");

  private static final Pattern UTF_16 =
      Pattern.compile("(?:\u00ff\u00fe|\u00fe\u00ff)?\0?(?:[^\0]\0){4,}+[^\0]?");

  /** A login that reads this file now, and again when it is refused. A pipe is read only once. */
  public Authorization login(Function<ByteString, String> header) {
    return Files.isRegularFile(path)
        ? Authorization.from(() -> header.apply(readRegular()))
        : Authorization.fixed(header.apply(read()));
  }

  private ByteString readRegular() {
    if (!Files.isRegularFile(path)) {
      throw unusable("is gone");
    }
    return read();
  }

  /**
   * Of a text file with one line, the secret is that line in UTF-8. Of any other file, it is all
   * bytes but a byte order mark and a last line break.
   */
  public ByteString read() {
    try {
      if (Files.isRegularFile(path) && Pem.isOpenToAll(path)) {
        throw new TlsFileException(
            "every user can read the file of " + name + "; run chmod 600 on it");
      }
      try (InputStream in = Files.newInputStream(path)) {
        return read(in);
      }
    } catch (NoSuchFileException missing) {
      throw unusable("does not exist; give a path, and not the secret itself");
    } catch (IOException unreadable) {
      throw unusable(Files.isDirectory(path) ? "is a directory" : "cannot be read");
    }
  }

  /** The same with the content from {@code in}. */
  public ByteString read(InputStream in) throws IOException {
    ByteString content = ByteString.copyFrom(in.readNBytes(BYTES_MAX + 1));
    if (content.size() > BYTES_MAX) {
      throw unusable("is too large for a secret");
    }
    if (UTF_16.matcher(content.toString(StandardCharsets.ISO_8859_1)).matches()) {
      throw unusable("is in UTF-16; save it as UTF-8");
    }
    return onlyLine(content).orElseGet(() -> trimmed(content));
  }

  private TlsFileException unusable(String problem) {
    return new TlsFileException("the file of " + name + " " + problem);
  }

  /** Editors add empty lines. */
  private static Optional<ByteString> onlyLine(ByteString content) {
    try {
      TextLines lines = TextLines.of(content.newInput());
      Optional<String> first = lines.nextNonBlank();
      return lines.nextNonBlank().isPresent()
          ? Optional.empty()
          : first.filter(line -> !CONTROL.matcher(line).find()).map(ByteString::copyFromUtf8);
    } catch (IOException notText) {
      return Optional.empty();
    }
  }

  private static ByteString trimmed(ByteString bytes) {
    int lineBreak =
        bytes.endsWith(ByteString.copyFromUtf8("\r\n"))
            ? 2
            : bytes.endsWith(ByteString.copyFromUtf8("\n")) ? 1 : 0;
    return bytes.substring(
        bytes.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.size() : 0, bytes.size() - lineBreak);
  }
}
