package io.flotilla.client.cluster;

import io.flotilla.base.rpc.Rpc;
import io.flotilla.client.host.ClientSeams;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Replaces each endpoint that is a name of several nodes by its {@link Rpc#lookUp addresses}. Owned
 * by the loop.
 *
 * <p>A connection to the name would stay with the first address that accepts it, also if that is a
 * frozen process, a node that has not joined, or a node of another cluster. As endpoints of their
 * own, the addresses are tried, left and told apart like those of a list.
 */
final class EndpointNames {
  /** A slow resolver must not keep the client from the endpoints that need none. */
  private static final long START_NANOS_MAX = 1_000_000_000L;

  private static final long REFRESH_NANOS = 1_000_000_000L;

  /** Hears that one name has other addresses than before. */
  interface Listener {
    void replaced(List<String> before, List<String> now);
  }

  private final ClientSeams seams;
  private final Listener listener;
  private final Map<String, List<String>> addresses = new LinkedHashMap<>();
  private final Set<String> asking = new TreeSet<>();
  private Runnable onStart = () -> {};
  private long refreshedNanos;

  EndpointNames(ClientSeams seams, Listener listener) {
    this.seams = seams;
    this.listener = listener;
    this.refreshedNanos = seams.loop().nanoTime();
  }

  /** The endpoint that an address has come from, as a user would write it. */
  static String endpointOf(String address) {
    int slash = address.indexOf('/');
    return slash < 0 ? address : address.substring(0, slash);
  }

  /** Looks the configured endpoints up, and runs {@code then} once. */
  void start(List<String> endpoints, Runnable then) {
    var _ = addressesOf(endpoints);
    if (asking.isEmpty()) {
      then.run();
    } else {
      onStart = then;
      seams.loop().schedule(START_NANOS_MAX, this::started);
    }
  }

  private void started() {
    Runnable once = onStart;
    onStart = () -> {};
    once.run();
  }

  /** The addresses as far as they are known. A new name stands for itself until its lookup ends. */
  List<String> addressesOf(List<String> endpoints) {
    List<String> all = new ArrayList<>();
    for (String endpoint : endpoints) {
      if (addresses.putIfAbsent(endpoint, List.of(endpoint)) == null) {
        lookUp(endpoint);
      }
      all.addAll(addresses.getOrDefault(endpoint, List.of()));
    }
    return all.stream().distinct().toList();
  }

  /** Looks all names up again, because a node that does not answer may have moved. */
  void refresh() {
    if (seams.loop().nanoTime() - refreshedNanos >= REFRESH_NANOS) {
      refreshedNanos = seams.loop().nanoTime();
      List.copyOf(addresses.keySet()).forEach(this::lookUp);
    }
  }

  private void lookUp(String endpoint) {
    if (!asking.contains(endpoint)
        && seams
            .rpc()
            .lookUp(endpoint, found -> seams.loop().execute(() -> found(endpoint, found)))) {
      asking.add(endpoint);
    }
  }

  private void found(String endpoint, List<String> found) {
    asking.remove(endpoint);
    List<String> before = addresses.getOrDefault(endpoint, List.of());
    if (!found.isEmpty() && !new TreeSet<>(found).equals(new TreeSet<>(before))) {
      // Not all clients should begin with the same node.
      List<String> now = new ArrayList<>(found);
      Collections.rotate(now, seams.random().nextInt(now.size()));
      addresses.put(endpoint, now);
      listener.replaced(before, now);
    }
    if (asking.isEmpty()) {
      started();
    }
  }
}
