package io.flotilla.client;

import static io.flotilla.client.request.Requests.invalid;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.tls.Authorization;
import io.flotilla.base.tls.SecretFile;
import io.flotilla.base.tls.Tls;
import io.flotilla.base.tls.TlsFileException;
import io.flotilla.base.tls.TlsFiles;
import io.flotilla.client.request.Utf8;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The settings of a client.
 *
 * @param endpoints client addresses, {@code host:port}, of any nodes of the cluster. One string may
 *     list several, separated by commas. A name with several addresses stands for all of them
 * @param deadline the total time a call may take, including retries: above 0, at most 1 h
 * @param maxPending the maximum number of calls in flight; further calls fail immediately with BUSY
 * @param tls how connections are secured; see {@link #withTls(Path, Path, Path)}
 * @param cluster the id of the expected cluster, or empty; see {@link #withCluster}
 * @param onSuccessor what the client does when another cluster takes over from its own
 * @param nesting what a store's atomically does inside the function of another transaction
 * @param zone where the client runs, or empty; see {@link #withZone}
 * @param consistentReads whether a transaction's function sees only one state; see {@link
 *     #withConsistentReads}
 */
public record ClientConfig(
    List<String> endpoints,
    Duration deadline,
    int maxPending,
    Tls tls,
    String cluster,
    OnSuccessor onSuccessor,
    Nesting nesting,
    String zone,
    boolean consistentReads) {
  private static final Duration DEADLINE_DEFAULT = Duration.ofSeconds(10);
  private static final Duration DEADLINE_MAX = Duration.ofHours(1);
  private static final int PENDING_DEFAULT = 65_536;
  private static final Pattern SEPARATOR = Pattern.compile("\\s*,\\s*");

  /** What a client does at a cluster that has a successor. */
  public enum OnSuccessor {
    /** It goes to the successor, and reads no standby. This is the default. */
    FOLLOW,
    /** It stays, and reads data that may be old. Its writes fail with RESERVED. */
    READ_COPY,
    /** It stays. Its writes and its linearizable reads fail with RESERVED. */
    FAIL
  }

  public ClientConfig {
    endpoints =
        endpoints.stream()
            .flatMap(SEPARATOR::splitAsStream)
            .filter(text -> !text.isBlank())
            .map(ClientConfig::address)
            .toList();
    if (endpoints.isEmpty()) {
      throw invalid("no endpoints given");
    }
    checkDeadline(deadline);
    if (maxPending < 1) {
      throw invalid("at least one request must be allowed");
    }
    cluster = cluster.strip();
    zone = zone.strip();
  }

  /** The default settings: a deadline of 10 s and 65,536 pending calls. */
  public static ClientConfig of(List<String> endpoints) {
    return new ClientConfig(
        endpoints,
        DEADLINE_DEFAULT,
        PENDING_DEFAULT,
        Tls.NONE,
        "",
        OnSuccessor.FOLLOW,
        Nesting.JOIN,
        "",
        /* consistentReads= */ true);
  }

  /** A copy with a different limit of calls in flight. */
  public ClientConfig withMaxPending(int calls) {
    return new ClientConfig(
        endpoints, deadline, calls, tls, cluster, onSuccessor, nesting, zone, consistentReads);
  }

  /** A copy with a different deadline. */
  public ClientConfig withDeadline(Duration changed) {
    return new ClientConfig(
        endpoints, changed, maxPending, tls, cluster, onSuccessor, nesting, zone, consistentReads);
  }

  /**
   * A copy for a client that uses only this cluster, and its successors if it follows them.
   *
   * @param id the whole id, as {@code flotilla ctl status} prints it
   * @throws FlotillaException with INVALID_ARGUMENT if it is empty, as from a variable that is not
   *     set
   */
  public ClientConfig withCluster(String id) {
    if (id.isBlank()) {
      throw invalid("the id of the cluster is empty; give the id, or leave withCluster out");
    }
    return withClusterIfAny(id);
  }

  /** The same for a setting in which an empty id means no pin. */
  @Internal
  public ClientConfig withClusterIfAny(String id) {
    return new ClientConfig(
        endpoints, deadline, maxPending, tls, id, onSuccessor, nesting, zone, consistentReads);
  }

  /** A copy for a client that stays at its cluster, and reads it even if it is no primary. */
  public ClientConfig withoutFollowing() {
    return with(OnSuccessor.READ_COPY);
  }

  /** A copy that treats a successor differently. */
  public ClientConfig with(OnSuccessor changed) {
    return new ClientConfig(
        endpoints, deadline, maxPending, tls, cluster, changed, nesting, zone, consistentReads);
  }

  /** A copy that treats an atomically inside the function of a transaction differently. */
  public ClientConfig withNesting(Nesting changed) {
    return new ClientConfig(
        endpoints, deadline, maxPending, tls, cluster, onSuccessor, changed, zone, consistentReads);
  }

  /** A copy whose client starts with this choice for {@link KeyValueStore#withConsistentReads}. */
  public ClientConfig withConsistentReads(boolean isOn) {
    return new ClientConfig(
        endpoints, deadline, maxPending, tls, cluster, onSuccessor, nesting, zone, isOn);
  }

  /**
   * A copy for a client that sends its gets and scans to a replica in its own zone. They keep their
   * guarantees, and go to another zone if that replica is slow, behind or gone.
   *
   * @param name as in the nodes' setting {@code node.zone}; empty for none
   */
  public ClientConfig withZone(String name) {
    return new ClientConfig(
        endpoints, deadline, maxPending, tls, cluster, onSuccessor, nesting, name, consistentReads);
  }

  /**
   * A copy that connects by TLS only. The PEM files are read now, and again when they change.
   *
   * @param ca the cluster's certificate authorities
   * @param cert this client's certificate
   * @param key its private key
   * @throws FlotillaException with INVALID_ARGUMENT if a file cannot be used
   */
  public ClientConfig withTls(Path ca, Path cert, Path key) {
    try {
      return withTls(Tls.forClient(new TlsFiles(ca, cert, key)));
    } catch (TlsFileException unusable) {
      throw invalid(String.valueOf(unusable.getMessage()));
    }
  }

  /** A copy that connects by TLS without a certificate. Add a password or token to it. */
  public ClientConfig withTls(Path ca) {
    try {
      return withTls(Tls.forClient(ca));
    } catch (TlsFileException unusable) {
      throw invalid(String.valueOf(unusable.getMessage()));
    }
  }

  /** A copy that shares the {@link #tls} of another configuration. */
  public ClientConfig withTls(Tls shared) {
    return new ClientConfig(
        endpoints,
        deadline,
        maxPending,
        shared,
        cluster,
        onSuccessor,
        nesting,
        zone,
        consistentReads);
  }

  static void checkDeadline(Duration deadline) {
    if (deadline.isNegative() || deadline.isZero() || deadline.compareTo(DEADLINE_MAX) > 0) {
      throw invalid("the timeout must be above 0 and at most 1 h");
    }
  }

  /** A copy that logs in by a password of any bytes. Call {@code withTls} first. */
  public ClientConfig withPassword(String user, ByteString password) {
    return withLogin(() -> Authorization.fixed(Secrets.basic(user, password)));
  }

  /** The same for a password in UTF-8. */
  public ClientConfig withPassword(String user, String password) {
    return withPassword(user, Utf8.encode(password));
  }

  /** The same for a password that changes, in the way of {@link #withTokenSupplier}. */
  public ClientConfig withPasswordSupplier(String user, Supplier<String> passwords) {
    return withLogin(
        () -> Authorization.from(() -> Secrets.basic(user, Utf8.encode(next(passwords)))));
  }

  /** The same for a password in a file, in the way of {@link #withTokenFile}. */
  public ClientConfig withPasswordFile(String user, Path file) {
    return withLogin(
        () -> new SecretFile("the password", file).login(secret -> Secrets.basic(user, secret)));
  }

  /** A copy that logs in by a token. Call {@code withTls} first. */
  public ClientConfig withToken(String token) {
    return withLogin(() -> Authorization.fixed(Secrets.bearer(token)));
  }

  /**
   * The same for a token that changes. Calls, locks, watches and feeds outlive the change.
   *
   * @param tokens is called now, and again when a node rejects the token, at most once a second.
   *     Those calls have a thread of their own, so they may block. If one throws or returns no
   *     other token, the rejected requests fail with UNAUTHENTICATED
   */
  public ClientConfig withTokenSupplier(Supplier<String> tokens) {
    return withLogin(() -> Authorization.from(() -> Secrets.bearer(next(tokens))));
  }

  /**
   * The same for a token in a file, which is read now, and again when a node rejects the token. A
   * pipe is read only once.
   *
   * @throws FlotillaException with INVALID_ARGUMENT if the file cannot be used now
   */
  public ClientConfig withTokenFile(Path file) {
    return withLogin(() ->
        new SecretFile("the token", file).login(secret -> Secrets.bearer(secret.toStringUtf8())));
  }

  private ClientConfig withLogin(Supplier<Authorization> login) {
    if (!tls.isRequired()) {
      throw invalid("a password or token needs TLS; call withTls first");
    }
    try {
      return withTls(tls.withAuthorization(login.get()));
    } catch (TlsFileException unusable) {
      throw invalid(String.valueOf(unusable.getMessage()));
    }
  }

  private static String next(Supplier<String> secrets) {
    return Optional.ofNullable(secrets.get())
        .orElseThrow(() -> invalid("the supplier has returned null"));
  }

  private static String address(String text) {
    try {
      return HostPort.parse(text).toString();
    } catch (IllegalArgumentException wrong) {
      throw invalid(String.valueOf(wrong.getMessage()));
    }
  }
}
