package io.flotilla.client;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Printable;
import io.flotilla.client.call.Calls;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.ReservationResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Decides which cluster a client uses, and takes it to the successor. Owned by the loop.
 *
 * <p>A new client chooses as soon as its {@link FirstChoice} allows. A running client never leaves
 * its cluster for an unrelated one. If the cluster was lost and set up again at its addresses, the
 * client would otherwise read a balance of 1000 as missing, and write 1.
 *
 * <p>A client whose endpoints are all of one cluster then asks nothing, until a refusal names a
 * successor. Its calls wait, while a {@link ClusterDiscovery} looks for the cluster that takes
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
  private final FirstChoice first;
  private final Alarm alarm;
  private final boolean isNamed;
  private final boolean follows;
  private final CallOptions options;

  private ClusterLineage home;
  private CompletableFuture<?> lastProbe = CompletableFuture.completedFuture(true);
  private State state = new Choosing();
  private boolean isStarted;
  private boolean isWatching;

  /**
   * What the calls do.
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

  /** The rest of the client gets no map yet. */
  private record Choosing() implements State {}

  /** The calls go to the home cluster. */
  private record Serving() implements State {}

  /** The calls are paused, because the home cluster is superseded or displaced. */
  private record Waiting(long sinceNanos) implements State {}

  /** The calls are paused, while the home cluster answers the open writes. */
  private record Draining(long sinceNanos) implements State {}

  ClusterChooser(ClientCore core, Calls calls, ClientConfig config, List<String> endpoints) {
    this.core = core;
    this.calls = calls;
    this.scope = new Scope(core.seams.loop());
    this.discovery = new ClusterDiscovery(core.seams, scope, this::heard, this::decide);
    this.alarm = new Alarm(scope, this::look);
    this.options = CallOptions.of(config);
    this.isNamed = !config.cluster().isEmpty();
    this.follows = config.onSuccessor() == ClientConfig.OnSuccessor.FOLLOW;
    this.home = new ClusterLineage(config.cluster());
    this.first = new FirstChoice(this, core, scope, discovery, isNamed, follows);
    discovery.add(endpoints);
  }

  /** Begins to look, once the names among the endpoints have their addresses. */
  void start() {
    isStarted = true;
    if (!isSettled() && (discovery.endpoints().size() > 1 || first.hasSurveys())) {
      discovery.identify();
      scope.schedule(ClusterDiscovery.QUERY_NANOS, this::startWatch);
    } else {
      startWatch();
    }
  }

  /** The map comes from the first endpoint that answers, so that a silent one costs no time. */
  private void heard(String address, String cluster) {
    if (isBound() && !cluster.equals(home.cluster)) {
      core.watch.avoid(address, cluster);
    } else if (isStarted && !isWatching) {
      core.watch.prefer(address);
      startWatch();
    }
  }

  private void startWatch() {
    if (!isWatching) {
      isWatching = true;
      core.watch.start();
    }
  }

  /** Completes {@code survey} when the client has chosen or refused, or finds nothing to choose. */
  void survey(CompletableFuture<EndpointClusters> survey) {
    first.survey(survey, isStarted);
  }

  /** Whether no other cluster is of interest, as for the clients inside a node. */
  boolean isBound() {
    return isNamed && !follows;
  }

  /** The cluster that it has chosen. */
  ClusterLineage home() {
    return home;
  }

  /** Takes over the choice of the core that this one replaces. */
  void goOnFrom(Whereabouts last) {
    home = last.home();
    discovery.add(last.endpoints());
    last.endpoints().forEach(address -> discovery.found(address, home.cluster));
    settle(last.map());
    alarm.ringWithin(0);
  }

  /** Whether the rest of the client gets the maps. */
  boolean isSettled() {
    return !(state instanceof Choosing);
  }

  private boolean isPaused() {
    return state instanceof Waiting || state instanceof Draining;
  }

  /** Why the client uses none of the clusters that it has found. */
  Optional<RpcFailure> objection() {
    return first.objection();
  }

  /** Why a request that names no cluster, such as an admin's, must not go to {@code address}. */
  Optional<RpcFailure> objectionTo(String address) {
    if (!isSettled()) {
      // A node that refuses to say its cluster will refuse the request too, and explain why.
      boolean isHarmless =
          discovery.clusters().isEmpty()
              && !isNamed
              && ((isStarted && discovery.endpoints().size() == 1)
                  || discovery.isRefusing(address));
      return isHarmless ? Optional.empty() : objectionUntilSettled();
    }
    if (discovery.unknown().contains(address)) {
      discovery.identify();
      return discovery.isRefusing(address) && !isNamed
          ? Optional.empty()
          : unsent("no response from " + address);
    }
    return discovery
        .clusterAt(address)
        .or(() -> Optional.ofNullable(core.watch.strangers().get(address)))
        .filter(cluster -> !cluster.equals(home.cluster))
        .flatMap(cluster -> unsent(notUsed(cluster, address)));
  }

  private String notUsed(String stranger, String address) {
    return "the cluster "
        + stranger
        + " answers at "
        + address
        + ", but this client keeps to the cluster "
        + home.cluster
        + "; if that is gone for good, restart the client";
  }

  /** The same for a request that has no use before the choice. */
  Optional<RpcFailure> objectionUntilSettled() {
    return isSettled() ? Optional.empty() : objection().or(() -> unsent(core.watch.cause()));
  }

  static Optional<RpcFailure> unsent(String reason) {
    return Optional.of(new RpcFailure(RpcFailure.Code.UNSENT, Printable.of(reason)));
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
    // SAFETY clients-keep-their-cluster: any cluster may answer at an address
    if (!core.watch.cluster().isEmpty()) {
      alarm.ringWithin(WAITING_LOOK_NANOS);
      return false;
    }
    if (isBound() && !cluster.equals(home.cluster)) {
      return false;
    }
    first.begin();
    if (!isNamed) {
      home = new ClusterLineage(cluster);
    }
    return true;
  }

  @Override
  public List<String> predecessors() {
    return follows ? home.predecessors() : List.of();
  }

  @Override
  public void suspectSuccessor() {
    if (follows && lastProbe.isDone()) {
      lastProbe = PrimaryProbes.send(core, options);
    }
  }

  /** Takes a map of the cluster that {@link #admits} has let in. */
  void take(ShardMap map) {
    if (isSettled()) {
      core.take(map);
    } else {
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
      discovery.renewReaders();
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
    if (!scope.isClosed() && !core.watch.cluster().isEmpty()) {
      choose();
    }
    if (isStarted && discovery.unheard().isEmpty()) {
      startWatch();
    }
    first.endSurveys(false);
  }

  private void choose() {
    calls.addToCauses((follows ? discovery.rejection(nodes()) : "") + strangerInTheWay());
    sendReaders();
    discovery
        .readers()
        .forEach(reader -> reader.role().ifPresent(role -> learn(reader.cluster, role)));
    // SAFETY new-clients-hear-all-sites: the first to answer may be a standby or an old primary
    boolean mayChoose = isSettled() || first.hasHeardAll();
    if (first.findClash(mayChoose)) {
      core.deny(first.clusters().refusal());
    } else if (mayChoose) {
      successor().or(this::primaryBeside).ifPresentOrElse(this::leaveFor, this::stay);
    }
    if (isSettled()) {
      core.useEndpoints(usableEndpoints());
      first.warnOfOthers();
    }
    if (!mayChoose || isInHurry()) {
      alarm.ringWithin(WAITING_LOOK_NANOS);
    } else if (!isBound() && (!(state instanceof Serving) || !discovery.hasOnly(home.cluster))) {
      alarm.ringWithin(USUAL_LOOK_NANOS);
    }
  }

  /** Names another cluster at an address that the calls need, as a message's end; or empty. */
  private String strangerInTheWay() {
    boolean hasEndpoint = !discovery.endpointsOf(home.cluster).isEmpty();
    return core.watch.strangers().entrySet().stream()
        .filter(each -> isSettled() && (!hasEndpoint || nodes().contains(each.getKey())))
        .map(each -> Printable.of("; " + notUsed(each.getValue(), each.getKey())))
        .findFirst()
        .orElse("");
  }

  /** A silent endpoint stays in use if it is likely to be of the home cluster. */
  private List<String> usableEndpoints() {
    return discovery.endpoints().stream()
        .filter(
            address ->
                discovery
                    .clusterAt(address)
                    .map(home.cluster::equals)
                    .orElseGet(() -> isBound() || nodes().contains(address)))
        .toList();
  }

  private boolean isInHurry() {
    return state instanceof Draining
        || (state instanceof Waiting waiting
            && scope.nanoTime() - waiting.sinceNanos() < HURRY_NANOS);
  }

  private void sendReaders() {
    Set<String> clusters = discovery.clusters();
    clusters.add(core.watch.cluster());
    boolean hasOthers = !isBound() && !clusters.stream().allMatch(home.cluster::equals);
    if (isPaused() || first.mayBeAtStandby() || hasOthers) {
      clusters.forEach(
          cluster ->
              discovery.send(
                  cluster,
                  cluster.equals(core.watch.cluster()) ? nodes() : List.of(),
                  core.watch.mapOf(cluster)));
    } else {
      discovery.dismissReaders();
    }
  }

  /** A successor may have a successor by now. */
  private void learn(String cluster, ReservationResponse role) {
    if (cluster.equals(home.cluster)) {
      home.learn(role.getLineage());
    }
    if (follows && home.isRelated(cluster, role.getLineage())) {
      discovery.add(core.names.addressesOf(role.getLineage().getSuccessorEndpointsList()));
    }
  }

  /** A client that does not follow still starts at the primary among its endpoints. */
  private Optional<RoleReader> successor() {
    return discovery
        .readers()
        .filter(reader -> follows || !isSettled())
        .filter(
            reader ->
                reader.role().filter(role -> home.isSucceededBy(reader.cluster, role)).isPresent())
        .max(Comparator.comparingLong(reader -> lineageOf(reader).getPromotions()));
  }

  /**
   * The first cluster to answer may be a standby, or broken. A client that names no cluster then
   * takes the other one at its endpoints. It has read nothing yet, or has been refused as a
   * follower at a standby.
   */
  private Optional<RoleReader> primaryBeside() {
    boolean isOfNoUse = isSettled() ? follows && isAtCopy() : isHomeSilent() || isAtCopy();
    if (isNamed || !isOfNoUse) {
      return Optional.empty();
    }
    List<RoleReader> others =
        unrelated()
            .filter(
                reader -> !reader.isCopy() || (!isSettled() && discovery.hasOnly(reader.cluster)))
            .toList();
    return RoleReader.areRelated(others) ? others.stream().findFirst() : Optional.empty();
  }

  private Stream<RoleReader> unrelated() {
    return discovery
        .readers()
        .filter(
            reader ->
                reader.role().isPresent() && !home.isRelated(reader.cluster, lineageOf(reader)));
  }

  private void stay() {
    if (first.isAtStandby()) {
      return;
    }
    if (!isSettled()) {
      core.watch
          .mapOf(home.cluster)
          .or(() -> discovery.reader(home.cluster).flatMap(RoleReader::map))
          .ifPresent(this::settle);
    } else if (isHomeSilent()) {
      unrelated()
          .filter(reader -> !reader.isCopy() && discovery.hasOnly(reader.cluster))
          .findFirst()
          .ifPresent(this::failCallsBecauseOf);
    }
    if (homeRole().filter(role -> !follows || !ClusterLineage.isSuperseded(role)).isPresent()
        && isPaused()) {
      state = new Serving();
      calls.unpause();
    } else if (state instanceof Draining) {
      state = new Waiting(scope.nanoTime());
    }
  }

  /**
   * An unrelated cluster has all endpoints. A service such as a mirror outlasts any outage, and
   * would look well while it does nothing, so this failure is not a transient one.
   */
  private void failCallsBecauseOf(RoleReader stranger) {
    String reason = Printable.of(notUsed(stranger.cluster, "all endpoints"));
    if (state instanceof Serving) {
      state = new Waiting(scope.nanoTime());
    }
    calls.pause(reason);
    core.deny(new FlotillaException(FlotillaException.Code.INVALID_ARGUMENT, reason));
  }

  private void leaveFor(RoleReader next) {
    pauseFor(next.cluster);
    long sinceNanos = state instanceof Draining draining ? draining.sinceNanos() : scope.nanoTime();
    // SAFETY open-writes-are-asked-for: only the old cluster knows whether it has taken them
    if (calls.hasOpenWrites() && !isHomeSilent() && scope.nanoTime() - sinceNanos < DRAIN_NANOS) {
      state = new Draining(sinceNanos);
      return;
    }
    if (isSettled()) {
      core.leaveCluster();
      core.announce(
          home.cluster, next.cluster, home.isSucceededBy(next.cluster, next.role().orElseThrow()));
    }
    home = new ClusterLineage(next.cluster);
    home.learn(lineageOf(next));
    settle(next.map().orElseThrow());
  }

  private void settle(ShardMap map) {
    state = new Serving();
    core.useEndpoints(usableEndpoints());
    core.startAt(discovery.endpointsOf(home.cluster));
    core.watch.goOnFrom(home.cluster, map);
    calls.unpause();
  }

  /** The advertised addresses in the newest map. */
  List<String> nodes() {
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

  private boolean isAtCopy() {
    return homeRole().filter(ClusterRole::isCopy).isPresent();
  }

  private boolean isHomeSilent() {
    return discovery.reader(home.cluster).filter(RoleReader::isSilent).isPresent();
  }

  private static Lineage lineageOf(RoleReader reader) {
    return reader.role().orElseThrow().getLineage();
  }
}
