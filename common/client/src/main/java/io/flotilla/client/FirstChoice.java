package io.flotilla.client;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Says when a client without a cluster has heard enough to choose one, and why it has none yet.
 * Owned by the loop.
 *
 * <p>An address may have passed to an unrelated cluster, so the first answer proves nothing. A new
 * client asks all endpoints, and refuses to choose between clusters that share no past. It cannot
 * wait for every answer, because a dead node gives none. So it warns of what it hears too late.
 */
final class FirstChoice {
  /** How long after the first answer a new client waits for a node of that cluster's map. */
  private static final long NODE_WAIT_NANOS = 250_000_000;

  /** The same for any other endpoint, which may be at a distant site. */
  private static final long SITE_WAIT_NANOS = 750_000_000;

  /** How long {@link #survey} waits for any answer. */
  private static final long SURVEY_NANOS = 3_000_000_000L;

  private final ClusterChooser chooser;
  private final ClientCore core;
  private final Scope scope;
  private final ClusterDiscovery discovery;
  private final boolean isNamed;
  private final boolean follows;

  /** The clusters that a warning has named. */
  private final Set<String> reported = new TreeSet<>();

  private final List<CompletableFuture<EndpointClusters>> surveys = new ArrayList<>();

  /** When the first answer came. */
  private long sinceNanos;

  private boolean isClash;

  FirstChoice(
      ClusterChooser chooser,
      ClientCore core,
      Scope scope,
      ClusterDiscovery discovery,
      boolean isNamed,
      boolean follows) {
    this.chooser = chooser;
    this.core = core;
    this.scope = scope;
    this.discovery = discovery;
    this.isNamed = isNamed;
    this.follows = follows;
  }

  /** The first map has come. */
  void begin() {
    sinceNanos = scope.nanoTime();
  }

  /** See {@link ClusterChooser#survey}. */
  void survey(CompletableFuture<EndpointClusters> survey, boolean isStarted) {
    surveys.add(survey);
    if (isStarted && !chooser.isSettled()) {
      discovery.identify();
    }
    endSurveys(false);
    scope.schedule(SURVEY_NANOS, () -> endSurveys(true));
  }

  boolean hasSurveys() {
    return !surveys.isEmpty();
  }

  void endSurveys(boolean isLate) {
    boolean isInVain =
        core.watch.cluster().isEmpty()
            && (isLate || (discovery.unheard().isEmpty() && !awaitsMap()));
    if (chooser.isSettled() || isClash || isAtStandby() || isInVain) {
      List<CompletableFuture<EndpointClusters>> due = List.copyOf(surveys);
      surveys.clear();
      due.forEach(survey -> survey.complete(clusters()));
    }
  }

  /** Whether a cluster has answered, and its map is still to come. */
  private boolean awaitsMap() {
    return core.watch.cluster().isEmpty()
        && discovery.clusters().stream().anyMatch(id -> !chooser.isBound() || id.equals(home()));
  }

  EndpointClusters clusters() {
    return new EndpointClusters(discovery.byCluster(), chooser.isSettled() ? home() : "", isClash);
  }

  /** Why the client uses none of the clusters that it has found. */
  Optional<RpcFailure> objection() {
    if (chooser.isSettled() || discovery.clusters().isEmpty() || awaitsMap()) {
      return Optional.empty();
    }
    if (isClash) {
      String reason = FlotillaException.reasonOf(clusters().refusal());
      return Optional.of(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, Printable.of(reason)));
    }
    if (isAtStandby()) {
      return ClusterChooser.unsent(
          "no primary responds at "
              + String.join(",", elsewhere())
              + ", and the cluster "
              + home()
              + " is a standby, whose data may be old; --no-follow or"
              + " ClientConfig.withoutFollowing reads it");
    }
    String found = "the endpoints belong to " + String.join(" and ", discovery.clusters());
    if (!discovery.clusters().contains(home())) {
      return ClusterChooser.unsent(
          found + ", not to the cluster " + home() + (follows ? " or a promoted successor" : ""));
    }
    return ClusterChooser.unsent(
        discovery.clusters().size() > 1
            ? found + ", which have not yet said whether they are related"
            : "some endpoints have not yet said which cluster they belong to");
  }

  /** Whether each endpoint and each reader has answered, or has had its time. */
  boolean hasHeardAll() {
    if (chooser.isBound()) {
      return true;
    }
    boolean awaitsEndpoint =
        discovery.unheard().stream()
            .anyMatch(
                address ->
                    chooser.nodes().contains(address)
                        ? !isNamed && !hasWaited(NODE_WAIT_NANOS)
                        : !hasWaited(SITE_WAIT_NANOS));
    if (awaitsEndpoint) {
      return false;
    }
    if (isNamed) {
      return discovery.readers().allMatch(RoleReader::hasReported);
    }
    if (discovery.readers().count() <= 1) {
      return discovery.readers().allMatch(RoleReader::hasReported);
    }
    return discovery.readers().allMatch(RoleReader::hasHadItsTime)
        && !(follows && discovery.readers().allMatch(RoleReader::isSilent));
  }

  private boolean hasWaited(long nanos) {
    return scope.nanoTime() - sinceNanos >= nanos;
  }

  /** Notes and returns whether the client must refuse to choose. */
  boolean findClash(boolean mayChoose) {
    isClash = mayChoose && !chooser.isSettled() && !isNamed && hasUnrelatedClusters();
    return isClash;
  }

  /**
   * A cluster that does not say its role may be a broken standby, which must not keep applications
   * from the primary. But it may also be the very cluster that an operator wants to repair.
   */
  private boolean hasUnrelatedClusters() {
    return !RoleReader.areRelated(
        discovery
            .readers()
            .filter(reader -> discovery.clusters().contains(reader.cluster))
            .filter(reader -> !follows || !reader.isSilent())
            .toList());
  }

  /** Warns of unrelated clusters. */
  void warnOfOthers() {
    Optional<RoleReader> own = discovery.reader(home()).filter(RoleReader::hasReported);
    if (isNamed || own.isEmpty()) {
      return;
    }
    for (RoleReader other : discovery.readers().filter(RoleReader::hasHadItsTime).toList()) {
      List<String> addresses = discovery.endpointsOf(other.cluster);
      if (!addresses.isEmpty() && !other.isRelatedTo(own.get()) && reported.add(other.cluster)) {
        core.warn(
            "the client uses the cluster "
                + home()
                + ", but the cluster "
                + other.cluster
                + " answers at "
                + String.join(",", addresses)
                + "; unless that is its standby, correct the endpoints");
      }
    }
  }

  /** Whether an endpoint that may be the primary's is silent, so that the home's role matters. */
  boolean mayBeAtStandby() {
    return elsewhere().stream()
        .anyMatch(address -> !discovery.unheard().contains(address) || hasWaited(NODE_WAIT_NANOS));
  }

  /** Whether the client has found only a standby, and waits for a primary at other endpoints. */
  boolean isAtStandby() {
    // SAFETY new-clients-wait-for-a-primary: views and watches would show old data without a word
    return discovery.reader(home()).filter(RoleReader::isCopy).isPresent()
        && !elsewhere().isEmpty();
  }

  /** The endpoints at which a new client that follows may still find the primary. */
  private List<String> elsewhere() {
    if (!follows || isNamed || chooser.isSettled()) {
      return List.of();
    }
    List<String> others = new ArrayList<>(discovery.endpoints());
    others.removeAll(discovery.endpointsOf(home()));
    others.removeAll(chooser.nodes());
    return others;
  }

  private String home() {
    return chooser.home().cluster;
  }
}
