package io.flotilla.deploy.data.imports.redis;

import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import io.flotilla.base.text.Printable;
import java.util.List;
import java.util.Optional;

/**
 * Where a Redis is, and how to log in.
 *
 * @param givenHost the host in the URL
 * @param database empty for all
 * @param login the words that follow AUTH; empty without a password
 */
record Source(
    HostAndPort address,
    String givenHost,
    Optional<Integer> database,
    List<ByteString> login,
    SourceSockets sockets) {
  /** Another node of the same cluster. */
  Source at(HostAndPort other) {
    return new Source(other, givenHost, database, login, sockets);
  }

  /** The name for messages, which must not show the login. */
  @Override
  public String toString() {
    return "the Redis at " + Printable.of(address.toString());
  }
}
