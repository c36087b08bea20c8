package io.flotilla.deploy.storage;

import io.flotilla.base.text.TextLines;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Reasons;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of a command that reads stored files. */
public class KeyOption {
  /** Enough to see that a file is longer than a key, and safe for a device without an end. */
  private static final int MAX_FILE_BYTES = 256;

  @Option(
      names = "--encryption-key",
      paramLabel = "FILE",
      description = "The key of encrypted files. Make one with: openssl rand -hex 32")
  private Optional<Path> keyFile = Optional.empty();

  private byte[] key = {};

  /** The place that the user has named. */
  public final Place place(String pathOrUrl, Shell shell) {
    return new Place(Storage.at(pathOrUrl, shell), encoding());
  }

  /** The encoding that the options name. It reads the key, which may come from a pipe. */
  public Encoding encoding() {
    return keyFile.map(file -> Encoding.PLAIN.encrypted(key(file))).orElse(Encoding.PLAIN);
  }

  private byte[] key(Path file) {
    if (key.length == 0) {
      key = read(file);
    }
    return key;
  }

  private static byte[] read(Path file) {
    String text;
    try (InputStream in = Files.newInputStream(file)) {
      text = onlyLine(in.readNBytes(MAX_FILE_BYTES));
    } catch (IOException refused) {
      throw CommandFailure.usage("--encryption-key: %s", Reasons.of(refused));
    }
    if (text.length() != 2 * Encryption.KEY_BYTES
        || !text.chars().allMatch(HexFormat::isHexDigit)) {
      throw CommandFailure.usage(
          "%s: a key is 64 hexadecimal digits; make one with: openssl rand -hex 32", file);
    }
    return HexFormat.of().parseHex(text);
  }

  /** Editors add empty lines, and PowerShell writes UTF-16. */
  private static String onlyLine(byte[] content) {
    try {
      TextLines lines = TextLines.of(new ByteArrayInputStream(content));
      String first = lines.nextNonBlank().orElse("").strip();
      return lines.nextNonBlank().isEmpty() ? first : "";
    } catch (IOException notText) {
      return "";
    }
  }
}
