package io.flotilla.base.tls;

import java.nio.file.Path;
import java.util.OptionalInt;

/**
 * The PEM files of one node or user.
 *
 * @param ca the certificates of all trusted authorities
 * @param cert the own certificate, followed by any intermediates
 * @param key its private key
 */
public record TlsFiles(Path ca, Path cert, Path key) {
  /** Throws {@link TlsFileException} unless {@code node} can run with these files. */
  public void checkForNode(int node) {
    Credentials.read(this).check(OptionalInt.of(node));
  }
}
