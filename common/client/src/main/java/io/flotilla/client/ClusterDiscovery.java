package io.flotilla.client;

import io.flotilla.base.call.Caller;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.text.Printable;
import io.flotilla.client.request.PublicApi.Controller;
import io.flotilla.v1.QueryRequest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds out which cluster answers at each endpoint, and what its role is. Owned by the loop. */
final class ClusterDiscovery {
  private static final long QUERY_NANOS = 1_000_000_000L;

  /** A login that was refused is not tried again sooner. */
  private static final long DENIED_NANOS = 1_000_000_000L;

  private static final String UNKNOWN = "";

  private final ClientSeams seams;
  private final Scope scope;
  private final Runnable onNews;

  /** The configured endpoints and those of successors, with the cluster that last answered. */
  private final Map<String, String> clusterAt = new LinkedHashMap<>();

  private final Map<String, RpcFailure> rejections = new TreeMap<>();
  private final Set<String> asking = new TreeSet<>();
  private final Set<String> unheard = new TreeSet<>();
  private final Map<String, RoleReader> readers = new TreeMap<>();

  ClusterDiscovery(ClientSeams seams, Scope scope, Runnable onNews) {
    this.seams = seams;
    this.scope = scope;
    this.onNews = onNews;
    scope.onClose(this::dismissReaders);
  }

  void add(List<String> endpoints) {
    for (String address : endpoints) {
      if (clusterAt.putIfAbsent(address, UNKNOWN) == null) {
        unheard.add(address);
      }
    }
  }

  void remove(String address) {
    clusterAt.remove(address);
    rejections.remove(address);
    unheard.remove(address);
  }

  /** Notes that {@code address} belongs to {@code cluster}, if it is one of the endpoints. */
  void found(String address, String cluster) {
    clusterAt.replace(address, cluster);
    if (!cluster.equals(UNKNOWN)) {
      rejections.remove(address);
    }
    unheard.remove(address);
  }

  List<String> endpointsOf(String cluster) {
    return clusterAt.keySet().stream()
        .filter(address -> cluster.equals(clusterAt.get(address)))
        .toList();
  }

  boolean hasOnly(String cluster) {
    return clusterAt.values().stream().allMatch(cluster::equals);
  }

  boolean hasSilentEndpoint() {
    return !unheard.containsAll(endpointsOf(UNKNOWN));
  }

  /** The clusters that answer at the endpoints. */
  Set<String> clusters() {
    Set<String> clusters = new TreeSet<>(clusterAt.values());
    clusters.remove(UNKNOWN);
    return clusters;
  }

  /** Whether each endpoint and each reader has answered, or has had its time. */
  boolean isComplete() {
    return unheard.isEmpty() && readers().allMatch(RoleReader::hasReported);
  }

  Optional<RoleReader> reader(String cluster) {
    return Optional.ofNullable(readers.get(cluster));
  }

  Stream<RoleReader> readers() {
    return readers.values().stream();
  }

  /** Asks the endpoints whose cluster is unknown, or has fallen silent and may be replaced. */
  void identify() {
    clusterAt.forEach(
        (address, cluster) -> {
          boolean isInDoubt =
              cluster.equals(UNKNOWN) || reader(cluster).filter(RoleReader::isSilent).isPresent();
          if (isInDoubt && asking.add(address)) {
            ask(address);
          }
        });
  }

  private void ask(String address) {
    QueryRequest query = QueryRequest.newBuilder().setVersion(-1).setCached(true).build();
    Caller.on(scope, seams.rpc())
        .ask(
            address,
            Controller.QUERY,
            query,
            QUERY_NANOS,
            response -> answered(address, response.getCluster(), 0),
            failure -> failed(address, failure));
  }

  private void failed(String address, RpcFailure failure) {
    if (failure.isOfTls() || failure.isDenial()) {
      rejections.put(address, failure);
    } else if (failure.isDefinite()) {
      rejections.remove(address);
    }
    answered(address, UNKNOWN, failure.isDenial() ? DENIED_NANOS : 0);
  }

  /** Why an endpoint that runs cannot be used, as the end of a message; empty if there is none. */
  String rejection() {
    return rejections.entrySet().stream()
        .map(
            each ->
                each.getValue().isOfTls()
                    ? "; the client cannot follow because of TLS: " + each.getValue().message()
                    : "; "
                        + each.getKey()
                        + " rejects the credentials: "
                        + each.getValue().message())
        .map(Printable::of)
        .findFirst()
        .orElse("");
  }

  private void answered(String address, String cluster, long pauseNanos) {
    scope.schedule(pauseNanos, () -> asking.remove(address));
    found(address, cluster);
    onNews.run();
  }

  /** Gives {@code cluster} a reader, unless it has one that may still succeed. */
  void send(String cluster, Collection<String> nodes) {
    List<String> addresses = Stream.concat(endpointsOf(cluster).stream(), nodes.stream()).toList();
    Optional<RoleReader> former = reader(cluster);
    boolean isNeeded =
        former.map(old -> old.isSilent() && !old.addresses.containsAll(addresses)).orElse(true);
    if (isNeeded && !addresses.isEmpty()) {
      former.ifPresent(RoleReader::close);
      RoleReader reader = new RoleReader(seams, cluster, addresses);
      readers.put(cluster, reader);
      reader.look(onNews);
    }
  }

  void readRoles() {
    readers().forEach(reader -> reader.look(onNews));
  }

  void dismissReaders() {
    readers().forEach(RoleReader::close);
    readers.clear();
  }
}
