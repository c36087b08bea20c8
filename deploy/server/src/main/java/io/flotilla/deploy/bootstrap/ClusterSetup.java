package io.flotilla.deploy.bootstrap;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.tls.Tls;
import io.flotilla.client.AdminClient;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.bootstrap.BootstrapFailure.Kind;
import io.flotilla.v1.JoinRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Turns running servers into a serving cluster: bootstrap, registration, groups, first ownership.
 * Completed steps are skipped, so an interrupted playground resumes. One thread.
 */
public final class ClusterSetup {
  /** The timeout for an overloaded server. A server that is down fails immediately. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

  private final ClusterBootstrap.Plan plan;
  private final List<String> endpoints;
  private final JoinRequest groups;
  private final Tls tls;
  private final Wait wait;

  /** Repeats a step until it returns true. A failed call of the client counts as false. */
  public interface Wait {
    void until(String what, BooleanSupplier isSo);
  }

  /**
   * @param endpoints the client addresses of all nodes
   */
  public ClusterSetup(
      ClusterBootstrap.Plan plan, List<String> endpoints, JoinRequest groups, Tls tls, Wait wait) {
    this.tls = tls;
    this.plan = plan;
    this.endpoints = endpoints;
    this.groups = groups;
    this.wait = wait;
  }

  /** Returns when every shard is served, and {@code last} has run on the serving cluster. */
  public void run(Consumer<AdminClient> last) {
    wait.until("the controllers are initialized", this::initialized);
    ClientConfig config = ClientConfig.of(endpoints).withTls(tls).withDeadline(ANSWER_MAX);
    try (FlotillaClient client = FlotillaClient.connect(config)) {
      AdminClient admin = client.admin();
      wait.until(
          "all nodes are known", () -> admin.nodes().join().getNodesCount() >= endpoints.size());
      wait.until("the groups exist", () -> joined(admin));

      wait.until("every shard has an owner", () -> owned(admin.query(-1).join()));
      wait.until("every shard is served", () -> served(client, admin.query(-1).join()));
      last.accept(admin);
    }
  }

  private boolean initialized() {
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls)) {
      ClusterBootstrap bootstrap =
          new ClusterBootstrap(rpc, new SecureRandom(), ANSWER_MAX.toNanos());

      return bootstrap.isInitialized(plan.controllers()) || !bootstrap.carryOut(plan).isEmpty();
    } catch (BootstrapFailure failure) {
      if (failure.kind() == Kind.REFUSED || failure.kind() == Kind.REJECTED) {
        throw failure;
      }
      return false;
    }
  }

  private boolean joined(AdminClient admin) {
    if (admin.query(-1).join().groups().isEmpty()) {

      if (tls.isEnabled()) {
        FirstAdmin.create(admin, FirstAdmin.DEFAULT_NAME);
      }
      admin.join(groups).join();
    }
    return true;
  }

  private static boolean owned(ShardMap map) {
    return map.version() > 0
        && map.shards().stream()
            .allMatch(shard -> shard.owner() != 0 && shard.owner() == shard.target());
  }

  /** Asks for one key of every shard. */
  private static boolean served(FlotillaClient client, ShardMap map) {
    TreeMap<Integer, ByteString> keys = new TreeMap<>();
    for (int i = 0; keys.size() < map.shardCount(); i++) {
      ByteString key = ByteString.copyFromUtf8("is-it-served-" + i);
      keys.putIfAbsent(map.shardOf(key), key);
    }
    List<CompletableFuture<?>> gets = new ArrayList<>();
    keys.values().forEach(key -> gets.add(client.get(key)));
    gets.forEach(CompletableFuture::join);
    return true;
  }
}
