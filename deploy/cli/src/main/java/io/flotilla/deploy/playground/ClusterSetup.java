package io.flotilla.deploy.playground;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.tls.Tls;
import io.flotilla.client.AdminClient;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.bootstrap.ClusterBootstrap;
import io.flotilla.deploy.bootstrap.FirstAdmin;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Turns running servers into a serving cluster: bootstrap, registration, groups, first ownership.
 * Completed steps are skipped, so an interrupted playground resumes. One thread.
 */
final class ClusterSetup {
  /** The timeout for an overloaded server. A server that is down fails immediately. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

  private final Layout layout;
  private final Tls tls;
  private final StartWait wait;

  ClusterSetup(Layout layout, Tls tls, StartWait wait) {
    this.tls = tls;
    this.layout = layout;
    this.wait = wait;
  }

  /** Returns when every shard is served. */
  void run() {
    run(admin -> {});
  }

  /** Also calls {@code last} on the serving cluster. */
  void run(Consumer<AdminClient> last) {
    wait.until("the controllers are initialized", this::initialized);
    ClientConfig config = ClientConfig.of(layout.endpoints()).withTls(tls).withDeadline(ANSWER_MAX);
    try (FlotillaClient client = FlotillaClient.connect(config)) {
      AdminClient admin = client.admin();
      wait.until(
          "all nodes are known", () -> admin.nodes().join().getNodesCount() >= layout.nodes());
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

      return bootstrap.isInitialized(layout.controllers())
          || !bootstrap
              .carryOut(
                  new ClusterBootstrap.Plan(
                      "playground", layout.controllers(), layout.shards(), layout.replicas()))
              .isEmpty();
    } catch (CommandFailure failure) {
      if (failure.exit() == Exit.USAGE) {
        throw failure;
      }
      return false;
    }
  }

  private boolean joined(AdminClient admin) {
    if (admin.query(-1).join().groups().isEmpty()) {

      if (tls.isEnabled()) {
        FirstAdmin.create(admin, PlaygroundCertificates.ADMIN);
      }
      admin.join(layout.firstGroups()).join();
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
