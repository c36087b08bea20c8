package io.flotilla.client;

import io.flotilla.base.call.Caller;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Printable;
import io.flotilla.client.request.PublicApi.Controller;
import io.flotilla.client.request.PublicApi.Kv;
import io.flotilla.v1.OpenSessionRequest;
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

/**
 * Finds out which cluster answers at each endpoint, and what its role is. Owned by the loop.
 *
 * <p>A map can have hundreds of kB, and a client as many endpoints as there are nodes. So no answer
 * to these questions holds a map, and a {@link RoleReader} gets the one that the client has.
 */
final class ClusterDiscovery {
  static final long QUERY_NANOS = 1_000_000_000L;

  /** An endpoint that fails later than this may only be slow, as all are for a starting JVM. */
  private static final long PROMPT_NANOS = QUERY_NANOS / 2;

  /** A login that was refused is not tried again sooner. */
  private static final long DENIED_NANOS = 1_000_000_000L;

  /** A node that has not named its cluster after this time is asked in a second way. */
  private static final long SECOND_WAY_NANOS = 50_000_000;

  private static final String UNKNOWN = "";

  private final ClientSeams seams;
  private final Scope scope;
  private final BiConsumer<String, String> onFound;
  private final Runnable onNews;

  /** The configured endpoints and those of successors, with the cluster that last answered. */
  private final Map<String, String> clusterAt = new LinkedHashMap<>();

  private final Map<String, RpcFailure> rejections = new TreeMap<>();
  private final Set<String> refusing = new TreeSet<>();
  private final Set<String> asking = new TreeSet<>();
  private final Set<String> unheard = new TreeSet<>();
  private final Map<String, RoleReader> readers = new TreeMap<>();

  /**
   * @param onFound gets an address and the cluster that has answered there
   */
  ClusterDiscovery(
      ClientSeams seams, Scope scope, BiConsumer<String, String> onFound, Runnable onNews) {
    this.seams = seams;
    this.scope = scope;
    this.onFound = onFound;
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
    due.forEach(address -> new Question(address).ask());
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

  private void answered(String address, String cluster) {
    scope.schedule(0, () -> asking.remove(address));
    found(address, cluster);
    onFound.accept(address, cluster);
    onNews.run();
  }

  /** Gives {@code cluster} a reader, unless it has one that may still succeed. */
  void send(String cluster, Collection<String> nodes, Optional<ShardMap> known) {
    List<String> addresses = Stream.concat(endpointsOf(cluster).stream(), nodes.stream()).toList();
    Optional<RoleReader> former = reader(cluster);
    boolean isNeeded =
        former.map(old -> old.isSilent() && !old.addresses.containsAll(addresses)).orElse(true);
    if (isNeeded && !addresses.isEmpty()) {
      former.ifPresent(RoleReader::close);
      Optional<ShardMap> map = known.or(() -> former.flatMap(RoleReader::map));
      RoleReader reader = new RoleReader(seams, cluster, addresses, map);
      readers.put(cluster, reader);
      reader.look(onNews);
    }
  }

  /** Forgets the roles, also those that are on their way. */
  void renewReaders() {
    readers().forEach(RoleReader::close);
    readers.replaceAll((cluster, old) -> new RoleReader(seams, cluster, old.addresses, old.map()));
  }

  void readRoles() {
    readers().forEach(reader -> reader.look(onNews));
  }

  void dismissReaders() {
    readers().forEach(RoleReader::close);
    readers.clear();
  }

  /**
   * Asks one endpoint for its cluster. A node of release 0.9.0 holds {@link MapWatch#WHICH_CLUSTER}
   * for most of its timeout, but also names its cluster when it opens a session.
   */
  private final class Question {
    private final String address;
    private final Caller caller = Caller.on(scope, seams.rpc());
    private boolean isOver;

    Question(String address) {
      this.address = address;
    }

    void ask() {
      long askedNanos = scope.nanoTime();
      caller.ask(
          address,
          Controller.WATCH_AFTER,
          MapWatch.WHICH_CLUSTER,
          QUERY_NANOS,
          response -> end(() -> answered(address, response.getCluster())),
          failure -> end(() -> failed(address, failure, askedNanos)));
      scope.schedule(SECOND_WAY_NANOS, this::openSession);
    }

    private void openSession() {
      if (!isOver && clusterAt(address).isEmpty()) {
        caller.ask(
            address,
            Kv.OPEN_SESSION,
            OpenSessionRequest.getDefaultInstance(),
            QUERY_NANOS - SECOND_WAY_NANOS,
            session -> end(() -> answered(address, session.getCluster())),
            failure -> {});
      }
    }

    private void end(Runnable outcome) {
      if (!isOver) {
        isOver = true;
        outcome.run();
      }
    }
  }
}
