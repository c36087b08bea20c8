package io.flotilla.deploy.hosted;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.tls.Tls;
import io.flotilla.client.AdminClient;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.bootstrap.ClusterBootstrap;
import io.flotilla.deploy.bootstrap.FirstAdmin;
import io.flotilla.deploy.bootstrap.FirstGroups;
import io.flotilla.deploy.bootstrap.Waits;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.SetPlacementRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/**
 * Brings about a cluster in which every shard has an owner, or waits for one. One thread.
 *
 * <p>The lowest controller runs the steps of {@code init}. Each may be repeated, and none changes a
 * cluster that exists: {@link ClusterBootstrap} needs an answer from every controller, and refuses
 * if one of them knows another cluster.
 *
 * <p>But empty disks on all controllers look like a first start. A new cluster would then hand out
 * fencing tokens from 1 again, and serve an empty store as the truth. Only the application can tell
 * the two apart, so a node that was given the cluster's id never forms one. Nor does it become part
 * of a new one: the founder chooses the name, which then fits no such node.
 */
final class Formation implements AutoCloseable {
  private static final int SHARDS = 256;
  private static final int REPLICAS_MAX = 3;
  private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

  private final SortedMap<Integer, String> controllers;
  private final String name;
  private final boolean isLowest;
  private final boolean isFounder;
  private final Tls tls;
  private final FlotillaClient client;

  Formation(HostedSettings settings, Tls tls, List<String> endpoints) {
    this.controllers = settings.controllers();
    String configured = settings.config().cluster();
    this.name = configured.isEmpty() ? ClusterBootstrap.DEFAULT_NAME : configured;
    this.isLowest = controllers.firstKey() == settings.config().node();
    this.isFounder = isLowest && settings.clusterId().isEmpty();
    this.tls = tls;
    this.client =
        FlotillaClient.connect(
            ClientConfig.of(endpoints).withTls(tls).withDeadline(ANSWER_MAX).withoutFollowing());
  }

  /** One attempt for a node that belongs to no cluster. It throws what is in the way. */
  void initialize() {
    if (isFounder) {
      initializeControllers();
    }
  }

  /** One attempt for a node that belongs to a cluster. It throws unless every shard is owned. */
  void complete() {
    AdminClient admin = client.admin();
    if (isFounder && !hasGroups(admin)) {
      if (tls.isEnabled()) {
        FirstAdmin.create(admin, FirstAdmin.DEFAULT_NAME);
      }
      new FirstGroups(admin, ANSWER_MAX).create(replicas());
    }
    if (!isOwned(admin)) {
      throw new IllegalStateException("some shards have no group yet");
    }
    if (isLowest && replicas() > 1) {
      replicate(admin);
    }
  }

  /** Placement would spread the only copies of a store that began alone over its new nodes. */
  private void replicate(AdminClient admin) {
    PlacementResponse placement = Waits.answer(admin.placement());
    if (placement.getEnabled() && placement.getReplicas() == 1) {
      var request = SetPlacementRequest.newBuilder().setEnabled(true).setReplicas(replicas());
      var unused = Waits.answer(admin.setPlacement(request.build()));
    }
  }

  /** A founder that was interrupted may have initialized too few controllers to get an answer. */
  private boolean hasGroups(AdminClient admin) {
    try {
      return isOwned(admin);
    } catch (FlotillaException unanswered) {
      initializeControllers();
      return false;
    }
  }

  private void initializeControllers() {
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls)) {
      new ClusterBootstrap(rpc, new SecureRandom(), ANSWER_MAX.toNanos())
          .carryOut(new ClusterBootstrap.Plan(name, controllers, SHARDS, replicas()));
    }
  }

  private int replicas() {
    return Math.min(REPLICAS_MAX, controllers.size());
  }

  private static boolean isOwned(AdminClient admin) {
    return Waits.answer(admin.query(-1)).shards().stream().allMatch(shard -> shard.owner() != 0);
  }

  @Override
  public void close() {
    client.close();
  }
}
