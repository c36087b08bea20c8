package io.flotilla.client;

import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Printable;
import io.flotilla.client.call.Calls;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.ReservationResponse;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Decides which cluster a client uses, and takes it to the successor. Owned by the loop.
 *
 * <p>A client whose endpoints are all of one cluster asks nothing, until a refusal names a
 * successor. Its calls then wait, while a {@link ClusterDiscovery} looks for the cluster that takes
 * writes again. A client that knows two sites keeps looking, because a dead primary sends no
 * refusal.
 */
final class ClusterChooser implements MapWatch.Guide {
  private static final long WAITING_LOOK_NANOS = 40_000_000;
  private static final long USUAL_LOOK_NANOS = 1_000_000_000L;

  /** After this time of waiting, the switch has stopped, and the client looks less often. */
  private static final long HURRY_NANOS = 30_000_000_000L;

  /** How long the old cluster may take to answer the open writes, once a successor is ready. */
  private static final long DRAIN_NANOS = 3_000_000_000L;

  private final ClientCore core;
  private final Calls calls;
  private final Scope scope;
  private final ClusterDiscovery discovery;
  private final Alarm alarm;
  private final boolean isNamed;
  private final CallOptions options;
  private ClusterLineage home;
  private CompletableFuture<?> lastProbe = CompletableFuture.completedFuture(true);
  private State state = new Choosing(Optional.empty());

  /**
   * What the calls do. A client begins to choose anew whenever another cluster replaces its nodes.
   *
   * <pre>
   *          all sites heard         a refusal        a successor is ready
   * Choosing ──────────────> Serving ────────> Waiting ──────────────────> Draining
   *                             ^                 │ home takes writes again    │ no write is open
   *                             └─────────────────┴────────────────────────────┘
   * </pre>
   *
   * A client that finds the successor before a refusal goes from Serving straight to Draining.
   */
  private sealed interface State {}

  /**
   * The rest of the client gets no map yet.
   *
   * @param former the cluster that the calls went to last
   */
  private record Choosing(Optional<ClusterLineage> former) implements State {}

  /** The calls go to the home cluster. */
  private record Serving() implements State {}

  /** The calls are paused, because the home cluster has a successor that takes no writes yet. */
  private record Waiting(long sinceNanos) implements State {}

  /** The calls are paused, while the home cluster answers the open writes. */
  private record Draining(long sinceNanos) implements State {}

  ClusterChooser(ClientCore core, Calls calls, ClientConfig config) {
    this.core = core;
    this.calls = calls;
    this.scope = new Scope(core.seams.loop());
    this.discovery = new ClusterDiscovery(core.seams, scope, this::decide);
    this.alarm = new Alarm(scope, this::look);
    this.options = CallOptions.of(config);
    this.isNamed = !config.cluster().isEmpty();
    this.home = new ClusterLineage(config.cluster());
    discovery.add(config.endpoints());
  }

  /** The cluster that it has chosen. */
  ClusterLineage home() {
    return home;
  }

  /** Takes over the choice of the core that this one replaces. */
  void goOnAt(ClusterLineage chosen, List<String> endpoints) {
    home = chosen;
    state = new Serving();
    discovery.add(endpoints);
    endpoints.forEach(address -> discovery.found(address, chosen.cluster));
    alarm.ringWithin(0);
  }

  /** Whether the rest of the client gets the maps. */
  boolean isSettled() {
    return !(state instanceof Choosing);
  }

  private boolean isPaused() {
    return state instanceof Waiting || state instanceof Draining;
  }

  /** The cluster that the calls went to last. */
  private Optional<ClusterLineage> used() {
    return state instanceof Choosing choosing ? choosing.former() : Optional.of(home);
  }

  /** Why the client uses none of the clusters that it has found. */
  Optional<String> objection() {
    if (isSettled() || discovery.clusters().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Printable.of(
            discovery.clusters().contains(home.cluster)
                ? "some endpoints have not yet said which cluster they belong to"
                : "the endpoints belong to "
                    + String.join(" and ", discovery.clusters())
                    + ", not to the cluster "
                    + home.cluster
                    + " or a promoted successor"));
  }

  void close() {
    scope.close();
  }

  @Override
  public boolean admits(String address, String cluster) {
    discovery.found(address, cluster);
    if (cluster.equals(core.watch.cluster())) {
      return true;
    }
    if (!nodes().isEmpty() && !nodes().contains(address)) {
      alarm.ringWithin(WAITING_LOOK_NANOS);
      return false;
    }
    // This is the first answer, or another cluster has replaced the nodes. The choice begins anew.
    state = new Choosing(used());
    discovery.dismissReaders();
    // SAFETY named-clients-keep-their-cluster: any cluster may answer at an address
    if (!isNamed && !home.isRelated(cluster, Lineage.getDefaultInstance())) {
      home = new ClusterLineage(cluster);
    }
    return true;
  }

  @Override
  public List<String> predecessors() {
    return home.predecessors();
  }

  @Override
  public void suspectSuccessor() {
    if (lastProbe.isDone()) {
      lastProbe = PrimaryProbes.send(core, options);
    }
  }

  /** Takes a map of the cluster that {@link #admits} has let in. */
  void take(ShardMap map) {
    if (isSettled()) {
      core.take(map);
    } else {
      nodes().forEach(address -> discovery.found(address, core.watch.cluster()));
      look();
    }
  }

  /** The cluster has refused a call, because it has a successor. */
  void refused(Lineage lineage) {
    home.learn(lineage);
    discovery.add(core.names.addressesOf(lineage.getSuccessorEndpointsList()));
    if (state instanceof Serving) {
      state = new Waiting(scope.nanoTime());
      pauseFor(lineage.getSuccessor());
      // What the readers have seen is older than this refusal.
      discovery.dismissReaders();
      alarm.ringWithin(0);
    }
  }

  private void pauseFor(String successor) {

    calls.pause(
        Printable.of(
            "the cluster "
                + home.cluster
                + " is no longer the primary, and its successor "
                + successor
                + " is not promoted or cannot be reached"));
  }

  /** A name among the endpoints has other addresses now. */
  void replaceEndpoints(List<String> before, List<String> now) {
    before.stream().filter(address -> !now.contains(address)).forEach(discovery::remove);
    discovery.add(now);
    if (!nodes().isEmpty()) {
      alarm.ringWithin(0);
    }
  }

  private void look() {
    core.names.refresh();
    discovery.identify();
    discovery.readRoles();
    decide();
  }

  private void decide() {
    if (scope.isClosed()) {
      return;
    }
    calls.addToCauses(discovery.rejection());
    sendReaders();
    discovery
        .readers()
        .forEach(reader -> reader.role().ifPresent(role -> learn(reader.cluster, role)));
    // SAFETY new-clients-hear-all-sites: the first to answer may be a standby or an old primary
    boolean mayChoose = isSettled() || discovery.isComplete();
    if (mayChoose) {
      successor().or(this::stranger).ifPresentOrElse(this::leaveFor, this::stay);
    }
    if (isSettled()) {
      core.useEndpoints(discovery.endpointsOf(home.cluster));
    }
    if (!mayChoose || isInHurry()) {
      alarm.ringWithin(WAITING_LOOK_NANOS);
    } else if (!(state instanceof Serving) || !discovery.hasOnly(home.cluster)) {
      alarm.ringWithin(USUAL_LOOK_NANOS);
    }
  }

  private boolean isInHurry() {
    return state instanceof Draining
        || (state instanceof Waiting waiting
            && scope.nanoTime() - waiting.sinceNanos() < HURRY_NANOS);
  }

  private void sendReaders() {
    Set<String> clusters = discovery.clusters();
    clusters.add(core.watch.cluster());
    boolean mayBeAtStandby = !isSettled() && !isNamed && discovery.hasSilentEndpoint();
    if (isPaused() || mayBeAtStandby || !clusters.stream().allMatch(home.cluster::equals)) {
      clusters.forEach(
          cluster ->
              discovery.send(cluster, cluster.equals(core.watch.cluster()) ? nodes() : List.of()));
    } else {
      discovery.dismissReaders();
    }
  }

  /** A successor may have a successor by now. */
  private void learn(String cluster, ReservationResponse role) {
    if (cluster.equals(home.cluster)) {
      home.learn(role.getLineage());
    }
    if (home.isRelated(cluster, role.getLineage())) {
      discovery.add(core.names.addressesOf(role.getLineage().getSuccessorEndpointsList()));
    }
  }

  private Optional<RoleReader> successor() {
    return discovery
        .readers()
        .filter(
            reader ->
                reader.role().filter(role -> home.isSucceededBy(reader.cluster, role)).isPresent())
        .max(Comparator.comparingLong(reader -> lineageOf(reader).getPromotions()));
  }

  /**
   * A client that names no cluster takes an unrelated one, if its own is only a copy or is gone.
   */
  private Optional<RoleReader> stranger() {
    boolean isGone =
        isHomeSilent() && (!isSettled() || discovery.endpointsOf(home.cluster).isEmpty());
    if (isNamed || !(isGone || homeRole().filter(ClusterLineage::isCopy).isPresent())) {
      return Optional.empty();
    }
    return discovery
        .readers()
        .filter(
            reader ->
                reader.role().isPresent() && !home.isRelated(reader.cluster, lineageOf(reader)))
        .filter(
            reader ->
                !ClusterLineage.isCopy(reader.role().orElseThrow())
                    || discovery.hasOnly(reader.cluster))
        .findFirst();
  }

  private void stay() {
    if (!isSettled()) {
      core.watch
          .mapOf(home.cluster)
          .or(() -> discovery.reader(home.cluster).flatMap(RoleReader::map))
          .ifPresent(map -> settle(map, used()));
    } else if (homeRole().filter(role -> !ClusterLineage.isSuperseded(role)).isPresent()) {
      state = new Serving();
      calls.unpause();
    } else if (state instanceof Draining) {
      state = new Waiting(scope.nanoTime());
    }
  }

  private void leaveFor(RoleReader next) {
    pauseFor(next.cluster);
    long sinceNanos = state instanceof Draining draining ? draining.sinceNanos() : scope.nanoTime();
    // SAFETY open-writes-are-asked-for: only the old cluster knows whether it has taken them
    if (calls.hasOpenWrites() && !isHomeSilent() && scope.nanoTime() - sinceNanos < DRAIN_NANOS) {
      state = new Draining(sinceNanos);
      return;
    }
    Optional<ClusterLineage> left = used();
    home = new ClusterLineage(next.cluster);
    home.learn(lineageOf(next));
    if (isSettled()) {
      core.leaveCluster();
    }
    settle(next.map().orElseThrow(), left);
  }

  private void settle(ShardMap map, Optional<ClusterLineage> left) {
    state = new Serving();
    if (!isNamed
        && !discovery.hasOnly(home.cluster)
        && homeRole().filter(ClusterLineage::isCopy).isPresent()) {
      ClientCore.log(
          Level.WARNING,
          "no primary responds at the endpoints, so the client reads the standby "
              + home.cluster
              + ", whose data may be old; ClientConfig.withCluster prevents that");
    }
    core.useEndpoints(discovery.endpointsOf(home.cluster));
    left.filter(former -> !former.cluster.equals(home.cluster))
        .ifPresent(
            former ->
                core.announce(
                    former.cluster,
                    home.cluster,
                    homeRole()
                        .filter(role -> former.isSucceededBy(home.cluster, role))
                        .isPresent()));

    core.watch.goOnFrom(home.cluster, map);
    calls.unpause();
  }

  /** The advertised addresses in the newest map. */
  private List<String> nodes() {
    return core.watch.mapOf(core.watch.cluster()).stream()
        .flatMap(map -> map.groups().values().stream())
        .flatMap(group -> group.nodes().stream())
        .map(NodeAddress::client)
        .distinct()
        .toList();
  }

  private Optional<ReservationResponse> homeRole() {
    return discovery.reader(home.cluster).flatMap(RoleReader::role);
  }

  private boolean isHomeSilent() {
    return discovery.reader(home.cluster).filter(RoleReader::isSilent).isPresent();
  }

  private static Lineage lineageOf(RoleReader reader) {
    return reader.role().orElseThrow().getLineage();
  }
}
