package io.flotilla.base.port;

import java.net.InetSocketAddress;

/**
 * A connection that a port has closed.
 *
 * @param detail one line, without any bytes of the connection
 */
public record Rejection(InetSocketAddress from, Reason reason, String detail) {
  /** The limit or check that failed. */
  public enum Reason {
    CONNECTIONS,
    BYTES,
    TIMEOUT,
    HANDSHAKE,
    PROTOCOL,
    MEMORY,
    USER
  }
}
