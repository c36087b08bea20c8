package io.flotilla.deploy.hosted;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.config.ConfigException;
import io.flotilla.deploy.config.ConfigReference;
import io.flotilla.deploy.config.Keys;
import io.flotilla.deploy.config.ServerConfig;
import io.flotilla.deploy.server.ServerNode;
import io.flotilla.deploy.server.log.HostLog;
import io.flotilla.raft.host.Identity;
import io.flotilla.raft.host.IdentityFile;
import io.flotilla.raft.host.StartFailure;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node inside an application. It is called from another class loader, so its methods use only
 * types of the JDK. Thread-safe.
 *
 * <p>A server exits when its heap is exhausted. An application may catch that error and go on, and
 * the node's thread that met it has no memory for a report. So a thread that exists beforehand
 * looks for a failure, and repeats the report and the closing of the ports until both have worked.
 */
public final class HostedNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostedNode.class);
  private static final long POLL_NANOS = 200_000_000L;
  private static final String STOPPED = "the node is closed";

  private final HostedSettings settings;
  private final ServerConfig config;
  private final ServerNode node;
  private final Consumer<String> onFailure;
  private final Thread former;
  private final Thread keeper;
  private volatile boolean isClosed;
  private volatile String clusterId;

  /** What keeps the cluster from serving; empty once it has. */
  private volatile String unformed = "it looks for its cluster";

  /**
   * Returns when the node accepts calls.
   *
   * @param onFailure receives the reason if the running node fails, and its ports are closed
   * @throws IllegalArgumentException for a wrong setting
   * @throws IOException if the node cannot start; nothing is left open
   */
  public HostedNode(Map<String, String> values, Consumer<String> onFailure) throws IOException {
    try {
      this.settings = HostedSettings.read(values);
    } catch (ConfigException wrong) {
      throw new IllegalArgumentException(Reasons.of(wrong), wrong);
    }
    this.config = settings.config();
    this.onFailure = onFailure;
    this.clusterId = storedCluster();
    requireOwnCluster();
    HostLog.forward(config.log());
    NetworkLoop.disableLeakDetection();
    this.node = new ServerNode(config, reason -> {});
    start();
    this.former = daemon("formation", this::form);
    this.keeper = daemon("keeper", this::keep);
    former.start();
    keeper.start();
  }

  /** The names of all settings. */
  public static List<String> keys() {
    return Stream.concat(
            Arrays.stream(Keys.values()).map(Keys::path), Stream.of(HostedSettings.CLUSTER_ID))
        .toList();
  }

  /** The value in force for each setting, with {@code cluster-id} if that is configured. */
  public Map<String, String> effective() {
    Map<String, String> values = ConfigReference.effective(config);
    settings.clusterId().ifPresent(id -> values.put(HostedSettings.CLUSTER_ID, id));
    return values;
  }

  /** The client addresses of this node and of the controllers. */
  public List<String> endpoints() {
    return Stream.concat(
            Stream.of(config.advertised().client()), settings.controllers().values().stream())
        .distinct()
        .toList();
  }

  /** Empty while the node belongs to no cluster. */
  public String clusterId() {
    return clusterId;
  }

  /** Says why the node is not ready, or nothing. Unlike other calls, it runs on any thread. */
  public Supplier<String> readiness() {
    return this::notReady;
  }

  private String notReady() {
    if (!node.defect().isEmpty()) {
      return node.defect();
    }
    if (isClosed) {
      return STOPPED;
    }
    String waiting = unformed;
    return waiting.isEmpty() ? node.notReady() : waiting;
  }

  /** Hands over the node's leaderships, and stops it. */
  @Override
  public void close() {
    isClosed = true;
    former.interrupt();
    LockSupport.unpark(keeper);
    node.close();
    node.closeFiles();
    Uninterruptibles.joinUninterruptibly(former);
  }

  private void start() throws IOException {
    try {
      if (settings.hasAdminPort()) {
        node.start();
      } else {
        node.startWithoutAdmin();
      }
    } catch (IOException | RuntimeException | Error failure) {
      node.close();
      node.closeFiles();
      throw failure;
    }
  }

  /** A server only warns of this, because its cluster's name may be a leftover. */
  private void requireOwnCluster() throws IOException {
    String expected = settings.clusterId().orElse(clusterId);
    if (!clusterId.isEmpty() && !clusterId.equals(expected)) {
      throw new IOException(
          config.dir() + " belongs to cluster " + clusterId + ", but cluster-id is " + expected);
    }
  }

  private String storedCluster() throws IOException {
    try {
      return new IdentityFile(FileDisk.open(config.dir())).read().map(Identity::cluster).orElse("");
    } catch (StartFailure unreadable) {
      throw new IOException(Reasons.of(unreadable), unreadable);
    }
  }

  private void form() {
    while (!unformed.isEmpty() && isRunning()) {
      try (Formation formation = new Formation(settings, node.tls(), endpoints())) {
        while (isRunning() && !advance(formation)) {
          LockSupport.parkNanos(POLL_NANOS);
        }
      } catch (OutOfMemoryError passing) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  private boolean advance(Formation formation) {
    try {
      clusterId = storedCluster();
      if (clusterId.isEmpty()) {
        formation.initialize();
        waitFor(reasonForNoCluster());
        return false;
      }
      formation.complete();
    } catch (IOException | RuntimeException obstacle) {
      waitFor("the cluster does not serve yet: " + Reasons.of(obstacle));
      return false;
    }
    if (settings.clusterId().isEmpty()) {
      LOG.warn(
          "set cluster-id to {} on every node; without it, the loss of all disks would pass for a"
              + " first start",
          clusterId);
    }
    unformed = "";
    return true;
  }

  private String reasonForNoCluster() {
    if (!node.rejection().isEmpty()) {
      return "the cluster rejects it: " + node.rejection();
    }
    return settings
        .clusterId()
        .map(
            id ->
                config.dir()
                    + " is empty, and no controller of cluster "
                    + id
                    + " has admitted the node; if all disks are lost, remove cluster-id to form"
                    + " a new cluster, and restore a backup into it")
        .orElse("node " + settings.controllers().firstKey() + " has not formed the cluster yet");
  }

  private void waitFor(String reason) {
    if (!reason.equals(unformed) && isRunning()) {
      unformed = reason;
      LOG.info("node {} is not ready: {}", config.node(), reason);
    }
  }

  private boolean isRunning() {
    return !isClosed && node.defect().isEmpty();
  }

  private void keep() {
    while (!isClosed) {
      try {
        if (!node.defect().isEmpty()) {
          try {
            node.kill();
          } finally {
            onFailure.accept(node.defect());
          }
          return;
        }
      } catch (OutOfMemoryError passing) {
        // The next round tries again.
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(work, "flotilla-" + config.node() + "-" + name);
    thread.setDaemon(true);
    return thread;
  }
}
