package io.flotilla.client;

import io.flotilla.base.call.Caller;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.text.Printable;
import io.flotilla.client.request.PublicApi.Controller;
import io.flotilla.v1.QueryRequest;
import io.flotilla.v1.QueryResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Finds out which cluster answers at each endpoint, and what its role is. Owned by the loop. */
final class ClusterDiscovery {
  private static final long QUERY_NANOS = 1_000_000_000L;

  /** An endpoint that fails later than this may only be slow, as all are for a starting JVM. */
  private static final long PROMPT_NANOS = QUERY_NANOS / 2;

  /** A login that was refused is not tried again sooner. */
  private static final long DENIED_NANOS = 1_000_000_000L;

  private static final String UNKNOWN = "";

  private final ClientSeams seams;
  private final Scope scope;
  private final BiConsumer<String, QueryResponse> onMap;
  private final Runnable onNews;

  /** The configured endpoints and those of successors, with the cluster that last answered. */
  private final Map<String, String> clusterAt = new LinkedHashMap<>();

  private final Map<String, RpcFailure> rejections = new TreeMap<>();
  private final Set<String> refusing = new TreeSet<>();
  private final Set<String> asking = new TreeSet<>();
  private final Set<String> unheard = new TreeSet<>();
  private final Map<String, RoleReader> readers = new TreeMap<>();

  ClusterDiscovery(
      ClientSeams seams, Scope scope, BiConsumer<String, QueryResponse> onMap, Runnable onNews) {
    this.seams = seams;
    this.scope = scope;
    this.onMap = onMap;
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
    rejections.remove(address);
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

  List<String> endpoints() {
    return List.copyOf(clusterAt.keySet());
  }

  /** The cluster that last answered at an endpoint. */
  Optional<String> clusterAt(String address) {
    return Optional.ofNullable(clusterAt.get(address)).filter(id -> !id.equals(UNKNOWN));
  }

  /** The endpoints whose cluster is not known. */
  List<String> unknown() {
    return endpointsOf(UNKNOWN);
  }

  /** The endpoints that have neither answered nor failed promptly. */
  Set<String> unheard() {
    return unheard;
  }

  /** Whether a node at this endpoint has refused the last question. */
  boolean isRefusing(String address) {
    return refusing.contains(address) && unknown().contains(address);
  }

  /** The endpoints that have answered, by their cluster. */
  Map<String, List<String>> byCluster() {
    Map<String, List<String>> found = new LinkedHashMap<>();
    clusterAt.values().forEach(cluster -> found.computeIfAbsent(cluster, this::endpointsOf));
    found.remove(UNKNOWN);
    return found;
  }

  /** The clusters that answer at the endpoints. */
  Set<String> clusters() {
    Set<String> clusters = new TreeSet<>(clusterAt.values());
    clusters.remove(UNKNOWN);
    return clusters;
  }

  Optional<RoleReader> reader(String cluster) {
    return Optional.ofNullable(readers.get(cluster));
  }

  Stream<RoleReader> readers() {
    return readers.values().stream();
  }

  /** Asks the endpoints whose cluster is unknown, or has fallen silent and may be replaced. */
  void identify() {
    List<String> due = new ArrayList<>();
    clusterAt.forEach(
        (address, cluster) -> {
          boolean isInDoubt =
              cluster.equals(UNKNOWN) || reader(cluster).filter(RoleReader::isSilent).isPresent();
          if (isInDoubt && asking.add(address)) {
            due.add(address);
          }
        });
    if (due.size() > 1) {
      // A new client stays with the first node that answers, which must not be the same for all.
      Collections.rotate(due, seams.random().nextInt(due.size()));
    }
    due.forEach(this::ask);
  }

  private void ask(String address) {
    QueryRequest query = QueryRequest.newBuilder().setVersion(-1).setCached(true).build();
    long askedNanos = scope.nanoTime();
    Caller.on(scope, seams.rpc())
        .ask(
            address,
            Controller.QUERY,
            query,
            QUERY_NANOS,
            response -> answered(address, response),
            failure -> failed(address, failure, askedNanos));
  }

  private void failed(String address, RpcFailure failure, long askedNanos) {
    if (failure.isOfTls() || failure.isDenial()) {
      rejections.put(address, failure);
    } else if (failure.isDefinite()) {
      rejections.remove(address);
    }
    if (failure.isRefusal()) {
      refusing.add(address);
    } else {
      refusing.remove(address);
    }
    if (failure.isRefusal() || scope.nanoTime() - askedNanos < PROMPT_NANOS) {
      unheard.remove(address);
    }
    clusterAt.replace(address, UNKNOWN);
    scope.schedule(failure.isDenial() ? DENIED_NANOS : 0, () -> asking.remove(address));
    onNews.run();
  }

  /** Why a running endpoint outside {@code own} cannot be used, as a message's end; or empty. */
  String rejection(List<String> own) {
    return rejections.entrySet().stream()
        .filter(each -> !own.contains(each.getKey()))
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

  private void answered(String address, QueryResponse response) {
    scope.schedule(0, () -> asking.remove(address));
    found(address, response.getCluster());
    onMap.accept(address, response);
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
