package io.flotilla.base.rpc;

/**
 * What a caller over TLS has presented.
 *
 * @param address its {@code host:port}
 * @param certificate the common name of its verified certificate; empty without a certificate
 * @param authorization the header of that name; empty without one
 */
public record Origin(String address, String certificate, String authorization) {
  /** The address without its port. */
  public String host() {
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  /** Leaves the secret out. */
  @Override
  public String toString() {
    return (certificate + " " + address).strip();
  }
}
