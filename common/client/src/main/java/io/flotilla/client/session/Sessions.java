package io.flotilla.client.session;

import io.flotilla.base.call.Backoff;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.Endpoints;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.client.map.MapWatch;
import io.flotilla.client.request.PublicApi;
import io.flotilla.v1.OpenSessionRequest;
import io.flotilla.v1.OpenSessionResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Opens and renews sessions. Owned by the loop.
 *
 * <p>One session serves all calls until its window for a shard is full; then more are opened.
 *
 * <p>A session is renewed in the background at half of its lifetime. If that fails, it stays in use
 * until three quarters, so a controller outage has no immediate effect.
 *
 * <p>The lifetime is counted on the client's monotonic clock from before the request was sent, so
 * it can end early here but never late. (The cluster refuses an expired session and does not
 * re-create it.)
 */
public final class Sessions {
  private static final long OPEN_NANOS = 1_000_000_000L;
  private static final long SPAN_NANOS_MAX = 24 * 3_600_000_000_000L;

  /**
   * After all disks went back, the cluster issues the ids of undone sessions again. Two clients
   * with one id would get each other's recorded answers, unless their numbers are far apart. Then
   * the lower ones are refused as STALE. Numbers up to this bound take three bytes.
   */
  private static final int FIRST_SEQ_MAX = 1 << 20;

  /** Allows 4,096 outstanding operations in one shard. */
  public static final int SESSIONS_MAX = 128;

  private final ClientSeams seams;
  private final Endpoints endpoints;
  private final MapWatch watch;
  private final Backoff backoff;
  private final List<Session> sessions = new ArrayList<>();
  private Runnable onOpened = () -> {};
  private int failures;
  private long generation;
  private boolean isOpening;
  private boolean isClosed;

  public Sessions(ClientSeams seams, Endpoints endpoints, MapWatch watch) {
    this.watch = watch;
    this.seams = seams;
    this.endpoints = endpoints;
    this.backoff = new Backoff(seams.random());
  }

  public void onOpened(Runnable listener) {
    onOpened = listener;
  }

  public void close() {
    isClosed = true;
  }

  /** Adds the map's nodes to the endpoints. */
  public void learn(ShardMap map) {
    endpoints.learn(map);
  }

  /**
   * The session for a new call to {@code shard}; if there is none, one is being opened, unless
   * {@link #isFull}.
   */
  public Optional<Session> next(int shard, long nowNanos) {
    for (Session session : sessions) {
      if (session.hasCapacity(shard) && !session.isRetired(nowNanos)) {
        if (session.needsRenewal(nowNanos)) {
          open();
        }
        return Optional.of(session);
      }
    }
    sessions.removeIf(session -> session.isRetired(nowNanos));
    if (!isFull()) {
      open();
    }
    return Optional.empty();
  }

  /** Whether the session limit is reached. Calls that fit no session then have to wait. */
  public boolean isFull() {
    return sessions.size() == SESSIONS_MAX;
  }

  /**
   * Drops all sessions and switches to another node. The clock of a suspended machine stands still:
   * such a node may issue only expired sessions, and such a client holds only expired ones.
   */
  public void expired(Session session) {
    if (sessions.contains(session)) {
      sessions.clear();
      endpoints.next();
    }
  }

  /**
   * Drops the old cluster's sessions, and any being opened, which could belong to either cluster.
   */
  public void forget() {
    sessions.clear();
    generation++;
    isOpening = false;
    failures = 0;
  }

  /** Why there is no session yet, for error messages. */
  public String cause() {
    return "no session could be opened: " + endpoints.cause();
  }

  private void open() {
    if (isOpening || isClosed) {
      return;
    }
    isOpening = true;
    long asked = seams.loop().nanoTime();
    long askedIn = generation;
    Caller.on(seams.loop(), seams.rpc())
        .ask(
            endpoints.current(),
            PublicApi.Kv.OPEN_SESSION,
            OpenSessionRequest.getDefaultInstance(),
            endpoints.timeoutNanos(OPEN_NANOS),
            response -> {
              if (askedIn == generation) {
                opened(asked, response);
              }
            },
            failure -> {
              if (askedIn == generation) {
                endpoints.failed(failure);
                notOpened();
              }
            });
  }

  private void opened(long asked, OpenSessionResponse session) {
    long span = Math.min(session.getRemainingNanos(), SPAN_NANOS_MAX);
    // SAFETY sessions-are-of-one-cluster: another client may have the same id in this one
    if (!session.getCluster().isEmpty() && !session.getCluster().equals(watch.cluster())) {
      watch.refresh();
      notOpened();
      return;
    }
    if (span <= 0) {
      notOpened();
      return;
    }
    isOpening = false;
    failures = 0;
    endpoints.answered();
    long now = seams.loop().nanoTime();
    sessions.removeIf(old -> old.needsRenewal(now));
    long firstSeq = 1L + seams.random().nextInt(FIRST_SEQ_MAX);
    sessions.add(
        new Session(session.getSession(), firstSeq, asked + span / 2, asked + span / 4 * 3));
    onOpened.run();
  }

  private void notOpened() {
    endpoints.next();
    seams
        .loop()
        .schedule(
            backoff.nanosAfter(failures++ / endpoints.count()),
            () -> {
              isOpening = false;
              open();
            });
  }
}
