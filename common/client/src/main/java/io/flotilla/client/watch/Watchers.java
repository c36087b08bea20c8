package io.flotilla.client.watch;

import io.flotilla.base.call.Backoff;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.client.map.MapWatch;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The watches of one client or node, and what they share. Not for applications. */
public final class Watchers {
  private static final int WATCHES_MAX = 65_536;

  private final ClientSeams seams;
  private final Routes routes;
  private final PollLinks links;
  private final Set<Watcher> open = new LinkedHashSet<>();
  private final ConcurrentLinkedQueue<Watcher> arriving = new ConcurrentLinkedQueue<>();
  private final WatchMemory memory;
  private volatile Optional<String> closedBy = Optional.empty();

  /** Routes by the maps of {@code maps}, which the caller passes to {@link #mapChanged}. */
  public Watchers(ClientSeams seams, List<String> endpoints, MapWatch maps) {
    this(seams, endpoints, maps, Long.MAX_VALUE);
  }

  /**
   * Also refuses a watch if the state of all would exceed about {@code bytesMax}, or a user its
   * share of that.
   */
  public Watchers(ClientSeams seams, List<String> endpoints, MapWatch maps, long bytesMax) {
    this.memory = new WatchMemory(bytesMax);
    this.seams = seams;
    this.routes = new Routes(seams.loop(), maps);
    this.links = new PollLinks(seams, endpoints);
    // A watch must know every node that may hold history.
    maps.followWhile(() -> !open.isEmpty());
  }

  /** Adopts a newer map. On the loop. */
  public void mapChanged(ShardMap map) {
    routes.update(map);
  }

  /** Fails all watches, because their positions mean nothing in another cluster. On the loop. */
  public void forgetCluster(FlotillaException failure) {
    failAll(failure);
    routes.forget();
  }

  /** Fails all present and future watches. On the loop. */
  public void close(String cause) {
    closedBy = Optional.of(cause);
    refuseArriving(cause);
    failAll(FlotillaException.closed(cause));
    links.close();
  }

  /** The streams to the nodes. */
  public PollLinks links() {
    return links;
  }

  /** The loop that owns the watches. */
  public EventLoop loop() {
    return seams.loop();
  }

  Routes routes() {
    return routes;
  }

  /** Runs {@code retry} after a jittered pause that grows with {@code attempts}. */
  void later(int attempts, Runnable retry) {
    loop().schedule(new Backoff(seams.random()).nanosAfter(attempts), retry);
  }

  /** Starts or refuses a watcher, even if the loop ends meanwhile. Any thread. */
  void add(Watcher watcher) {
    arriving.add(watcher);
    closedBy.ifPresentOrElse(this::refuseArriving, () -> loop().execute(this::admit));
  }

  /** Accounts for more state of a watch; false if there is no room for it. */
  boolean reserve(int user, long bytes) {
    return memory.reserve(user, bytes);
  }

  void remove(Watcher watcher, int user, long bytes) {
    memory.release(user, bytes);
    open.remove(watcher);
  }

  private void admit() {
    Watcher watcher = arriving.poll();
    if (watcher == null) {
      return;
    }
    routes.maps().wake();
    if (open.size() >= WATCHES_MAX) {
      watcher.refuse(FlotillaException.Code.BUSY, WATCHES_MAX + " watches are open already");
    } else if (watcher.findStart()) {
      open.add(watcher);
    }
  }

  private void refuseArriving(String cause) {
    for (Watcher watcher = arriving.poll(); watcher != null; watcher = arriving.poll()) {
      watcher.refuse(FlotillaException.closed(cause));
    }
  }

  /** Fails all present watches. On the loop. */
  public void failAll(FlotillaException failure) {
    List.copyOf(open).forEach(watcher -> watcher.fail(failure));
  }
}
