package io.flotilla.base.tls;

import java.nio.file.Path;
import java.util.List;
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
    checkForNode(node, List.of());
  }

  /** The same for a node that others call at {@code hosts}, which its certificate must name. */
  public void checkForNode(int node, List<String> hosts) {
    Credentials.read(this, hosts).check(OptionalInt.of(node));
  }
}
