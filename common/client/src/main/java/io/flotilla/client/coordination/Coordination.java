package io.flotilla.client.coordination;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Internal;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.handoff.ResourceFuture;
import io.flotilla.client.request.Requests;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Starts locks, elections, leases that renew themselves, and caches. Immutable and thread-safe.
 *
 * <p>A call fails if it cannot reach the cluster at its start. After that, a waiter or a cache
 * waits out every outage and every restore. A future that is cancelled, timed out or otherwise
 * completed by its caller ends its wait, and what it would have returned is released.
 */
public final class Coordination {
  private static final Duration TTL_DEFAULT = Duration.ofSeconds(15);
  private static final Duration TTL_MIN = Duration.ofSeconds(1);
  private static final Duration TIME_MAX = Duration.ofDays(365);

  /**
   * The holder of a lock.
   *
   * @param name what it passed to {@link #campaign}; empty for a plain lock
   * @param token its fencing token
   */
  public record Leader(String name, long token) {}

  private final KeyValueStore store;
  private final Tasks tasks;
  private final Duration ttl;

  /**
   * @param store must not refuse calls for the application's load, or that load would end leases
   */
  @Internal
  public Coordination(KeyValueStore store, Tasks tasks) {
    this(store, tasks, TTL_DEFAULT);
  }

  private Coordination(KeyValueStore store, Tasks tasks, Duration ttl) {
    this.store = store;
    this.tasks = tasks;
    this.ttl = ttl;
  }

  /**
   * The same with another TTL than 15 s. Others wait that long for a holder that has died, and a
   * living holder survives an outage of about half that time.
   */
  public Coordination withTtl(Duration ttl) {
    if (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TIME_MAX) > 0) {
      throw Requests.invalid("the TTL must be from 1 s to 365 days");
    }
    return new Coordination(store, tasks, ttl);
  }

  /** Waits for a lock. Waiters get it in the order in which they came. */
  public CompletableFuture<HeldLock> lock(String name) {
    return campaign(name, "");
  }

  /**
   * The same, but empty if others still have the lock after {@code wait}, which may be zero. It
   * fails with UNAVAILABLE if it cannot read the lock's queue within {@code wait} or 3 s, whichever
   * is longer, and with RESERVED if a restore is the cause. A client that is still connecting gets
   * its deadline for that.
   */
  public CompletableFuture<Optional<HeldLock>> tryLock(String name, Duration wait) {
    Duration patience = wait.isNegative() ? Duration.ZERO : wait;
    return contend(
        name, "", Optional.of(patience).filter(time -> time.compareTo(TIME_MAX) < 0), lock -> lock);
  }

  /**
   * Waits to become the leader. An election is a lock whose holder publishes a name, such as its
   * address.
   */
  public CompletableFuture<HeldLock> campaign(String election, String candidate) {
    return contend(election, candidate, Optional.empty(), Optional::orElseThrow);
  }

  /**
   * The leader of an election, or the holder of a lock. It is empty if there is none, and while
   * keys whose leases have stayed behind in another cluster or have ended at a demotion come first.
   */
  public CompletableFuture<Optional<Leader>> leader(String election) {
    try {
      return new LockQueue(election)
          .read(store)
          .thenApply(rows ->
              rows.stream()
                  .findFirst()
                  .filter(LockQueue::hasLease)
                  .map(row -> new Leader(row.getValue().toStringUtf8(), row.getVersion())));
    } catch (FlotillaException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
  }

  /** Grants a lease for {@code key} and the keys with its {@code {tag}}, and keeps it alive. */
  public CompletableFuture<KeptLease> lease(ByteString key) {
    return ResourceFuture.of(tasks.loop, KeptLease.grant(store, tasks, key, ttl), KeptLease::leave);
  }

  /** Loads all keys with a prefix, up to 256 MiB, and keeps them fresh. */
  public CompletableFuture<PrefixCache> cache(ByteString prefix) {
    return ResourceFuture.of(
        tasks.loop, new CacheLoader(store, tasks, prefix).start(), PrefixCache::close);
  }

  private <T> CompletableFuture<T> contend(
      String name,
      String owner,
      Optional<Duration> patience,
      Function<Optional<HeldLock>, T> result) {
    try {
      return ResourceFuture.of(
          tasks.loop,
          new Contender(store, tasks, new LockQueue(name), owner, ttl, patience).start(),
          result,
          Runnable::run,
          lock -> lock.ifPresent(HeldLock::leave));
    } catch (FlotillaException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
  }
}
