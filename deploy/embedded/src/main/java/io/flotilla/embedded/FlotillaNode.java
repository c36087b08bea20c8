package io.flotilla.embedded;

import io.flotilla.base.tls.Tls;
import io.flotilla.base.tls.TlsFiles;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.embedded.loader.ServerClass;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A node of a Flotilla cluster in this JVM, with the settings and the data formats of a server.
 *
 * <pre>
 * try (FlotillaNode node = FlotillaNode.start(Map.of("node.id", "1", "node.dir", "/var/lib/shop"))) {
 *   node.awaitReady(Duration.ofMinutes(1));
 *   node.client().blocking().put("greeting", "hello");
 * }
 * </pre>
 *
 * <p>The nodes that {@code controllers} lists form a cluster once all of them run. After that, give
 * every node the setting {@code cluster-id}, so that lost disks cannot pass for a first start.
 *
 * <p>The node never ends the JVM, and installs no shutdown hook. Its threads are daemons, and it
 * logs to {@link System.Logger}. Thread-safe.
 */
public final class FlotillaNode implements AutoCloseable {
  private static final ServerClass HOSTED = new ServerClass("io.flotilla.deploy.hosted.HostedNode");
  private static final long POLL_MILLIS = 20;

  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final Object hosted;
  private final Supplier<?> readiness;
  private final Map<?, ?> effective;
  private final List<String> endpoints;
  private Optional<FlotillaClient> client = Optional.empty();
  private volatile boolean isClosed;

  private FlotillaNode(Map<String, String> settings) {
    ClassLoader application = Thread.currentThread().getContextClassLoader();
    Consumer<String> onFailure =
        reason -> {
          // The stages of the future are the application's code.
          Thread.currentThread().setContextClassLoader(application);
          failure.complete(reason);
        };
    this.hosted =
        call(
            type ->
                type.getConstructor(Map.class, Consumer.class).newInstance(settings, onFailure));
    this.readiness = (Supplier<?>) ask("readiness");
    this.effective = (Map<?, ?>) ask("effective");
    this.endpoints = texts(ask("endpoints"));
  }

  /**
   * Starts a node, and returns when it has recovered its log and opened its ports. It does not wait
   * for other nodes.
   *
   * @param settings by name, as {@code flotilla server --set} takes them; {@code node.id} and
   *     {@code node.dir} are required
   * @throws FlotillaException with the cause, and nothing is left running; its code is {@code
   *     INVALID_ARGUMENT} for a wrong setting, and otherwise {@code UNAVAILABLE}
   */
  public static FlotillaNode start(Map<String, String> settings) {
    settings.forEach((key, value) -> Objects.requireNonNull(value, key + " has no value"));
    return new FlotillaNode(settings);
  }

  /** The names of all settings that {@link #start} takes. */
  public static List<String> settingNames() {
    return texts(call(type -> type.getMethod("keys").invoke(null)));
  }

  /**
   * Waits until {@link #notReady} is empty.
   *
   * @throws FlotillaException with the reason, after the timeout or if the node has stopped
   */
  public void awaitReady(Duration timeout) {
    long startNanos = System.nanoTime();
    for (Optional<String> reason = notReady(); reason.isPresent(); reason = notReady()) {
      boolean isLate = Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0;
      if (isLate || failure.isDone() || isClosed) {
        throw new FlotillaException(
            Code.UNAVAILABLE, "node " + setting("node.id") + " is not ready: " + reason.get());
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw new FlotillaException(Code.INTERRUPTED, "interrupted while waiting for the node");
      }
    }
  }

  /**
   * Why the node is not ready, or empty. It is ready once every shard has a group and the node has
   * caught up, for as long as a server's {@code /readyz} would say so. This does not block.
   */
  public Optional<String> notReady() {
    return Optional.of((String) readiness.get()).filter(reason -> !reason.isEmpty());
  }

  /**
   * Completes with the reason if the node stops by itself, as after an error of its disk or on an
   * exhausted heap. It then stays down: restart the JVM. {@link #close} does not complete it.
   */
  public CompletableFuture<String> failure() {
    return failure.copy();
  }

  /** The value for the setting {@code cluster-id}; empty until the node belongs to a cluster. */
  public Optional<String> clusterId() {
    return Optional.of((String) ask("clusterId")).filter(id -> !id.isEmpty());
  }

  /** A client of the whole cluster, made from {@link #clientConfig}. The node closes it. */
  public synchronized FlotillaClient client() {
    if (client.isEmpty()) {
      client = Optional.of(FlotillaClient.connect(clientConfig()));
      if (isClosed) {
        client.get().close();
      }
    }
    return client.get();
  }

  /**
   * How to reach the cluster, for a client with other options. With TLS it has the node's own
   * certificate, which gives full access.
   */
  public ClientConfig clientConfig() {
    ClientConfig config = ClientConfig.of(endpoints).withClusterIfAny(setting("cluster-id"));
    if (setting("tls.ca").isEmpty()) {
      return config;
    }
    Path ca = Path.of(setting("tls.ca"));
    Path cert = Path.of(setting("tls.cert"));
    Path key = Path.of(setting("tls.key"));
    if (setting("tls.mode").equals("both")) {
      // While TLS is being turned on, some nodes speak only plaintext, and later some only TLS.
      int id = Integer.parseInt(setting("node.id"));
      return config.withTls(Tls.forNode(new TlsFiles(ca, cert, key), id, /* isRequired= */ false));
    }
    return config.withTls(ca, cert, key);
  }

  /**
   * Closes the client, which releases its locks. Then hands over the node's leaderships, and stops
   * it. Idempotent.
   */
  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      try {
        client.ifPresent(FlotillaClient::close);
      } finally {
        var unused = call(type -> type.getMethod("close").invoke(hosted));
      }
    }
  }

  private String setting(String name) {
    return Objects.toString(effective.get(name), "");
  }

  private Object ask(String method) {
    return call(type -> type.getMethod(method).invoke(hosted));
  }

  private static List<String> texts(Object list) {
    return ((List<?>) list).stream().map(String.class::cast).toList();
  }

  private static Object call(ServerClass.Call<Object> call) {
    try {
      return HOSTED.call(call);
    } catch (CompletionException thrown) {
      Throwable cause = Objects.requireNonNull(thrown.getCause());
      if (cause instanceof Error error) {
        throw error;
      }
      throw new FlotillaException(
          cause instanceof IllegalArgumentException ? Code.INVALID_ARGUMENT : Code.UNAVAILABLE,
          Objects.requireNonNullElse(cause.getMessage(), cause.toString()),
          cause);
    }
  }
}
