package io.flotilla.base.tls;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;

/**
 * How one client or node secures its connections. Changed files apply to new connections within
 * seconds, and open connections stay. It may be shared and needs no closing. Any thread.
 */
public final class Tls {
  /** Plaintext only. It loads no TLS class and starts no thread. */
  public static final Tls NONE = new Tls(Optional.empty(), false);

  /** The only protocol version in use. */
  public static final String PROTOCOL = "TLSv1.3";

  private final Optional<TlsContexts> contexts;
  private final boolean isRequired;

  private Tls(Optional<TlsContexts> contexts, boolean isRequired) {
    this.contexts = contexts;
    this.isRequired = isRequired;
  }

  /**
   * TLS for a client, which never falls back to plaintext.
   *
   * @throws TlsFileException if the files cannot be used
   */
  public static Tls forClient(TlsFiles files) {
    return new Tls(Optional.of(TlsContexts.watch(files, OptionalInt.empty())), true);
  }

  /**
   * TLS for a node.
   *
   * @param isRequired if false, the node also accepts plaintext, and uses it with nodes without TLS
   * @throws TlsFileException if the files cannot be used, or belong to another node
   */
  public static Tls forNode(TlsFiles files, int node, boolean isRequired) {
    return new Tls(Optional.of(TlsContexts.watch(files, OptionalInt.of(node))), isRequired);
  }

  /** Whether there is a certificate. */
  public boolean isEnabled() {
    return contexts.isPresent();
  }

  /** Whether plaintext is refused. */
  public boolean isRequired() {
    return isRequired;
  }

  /** A context for the JDK's HTTPS server and clients. TLS must be enabled. */
  public SSLContext httpsContext() {
    return contexts().https();
  }

  /** Whether the client of {@code session} has presented a certificate that is trusted now. */
  public boolean trustsClient(SSLSession session) {
    return contexts().trustsClient(session);
  }

  /**
   * The contexts as the caller's {@code type}. An application with both flotilla-client and
   * flotilla-raft has two copies of gRPC and of {@link TlsContexts}, but only one of this class.
   *
   * @param create makes the contexts of the other copy
   */
  <T> T contextsAs(Class<T> type, BiFunction<Credentials, OptionalInt, T> create) {
    return type.cast(type.isInstance(contexts()) ? contexts() : contexts().otherCopy(create));
  }

  private TlsContexts contexts() {
    return contexts.orElseThrow();
  }
}
