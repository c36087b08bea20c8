package io.flotilla.deploy.backup;

import io.flotilla.copies.storage.DirectoryStorage;
import io.flotilla.copies.storage.Encoding;
import io.flotilla.copies.storage.Place;
import io.flotilla.copies.storage.S3Storage;
import io.flotilla.copies.storage.Storage;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.SecretInput;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.TypedPath;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of a command that reads stored files. */
class KeyOption {
  private static final String NAME = "--encryption-key";

  @Option(
      names = NAME,
      converter = SecretInput.Source.class,
      paramLabel = "FILE",
      description =
          "File with the encryption key, not world-readable; create a key with 'openssl"
              + " rand -hex 32'.")
  private Optional<Path> keyFile = Optional.empty();

  private byte[] key = {};

  /** The place that the user has named. */
  public final Place place(String pathOrUrl, Shell shell) {
    Storage storage =
        S3Storage.isMeant(pathOrUrl)
            ? S3Storage.at(pathOrUrl, shell.env())
            : new DirectoryStorage(TypedPath.of(pathOrUrl));
    return new Place(storage, encoding(shell));
  }

  /** The encoding that the options name. It reads the key, which may come from a pipe. */
  public Encoding encoding(Shell shell) {
    return keyFile.map(file -> Encoding.PLAIN.encrypted(key(file, shell))).orElse(Encoding.PLAIN);
  }

  private byte[] key(Path file, Shell shell) {
    if (key.length == 0) {
      key = parse(SecretInput.read(shell, NAME, file).toStringUtf8().strip());
    }
    return key;
  }

  private static byte[] parse(String text) {
    if (text.length() != 2 * Encoding.KEY_BYTES || !text.chars().allMatch(HexFormat::isHexDigit)) {
      throw CommandFailure.usage(
          "the file of %s must hold 64 hexadecimal digits; make them with: openssl rand -hex 32",
          NAME);
    }
    return HexFormat.of().parseHex(text);
  }
}
