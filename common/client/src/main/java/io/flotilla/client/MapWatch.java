package io.flotilla.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.v1.QueryRequest;
import io.flotilla.v1.QueryResponse;
import io.flotilla.v1.WatchRequest;
import java.util.Optional;
import java.util.function.Consumer;

/** Keeps the map current by long-polling one node at a time. Owned by the loop. */
public final class MapWatch {
  private static final String QUERY = "flotilla.v1.Controller/Query";
  private static final String WATCH = "flotilla.v1.Controller/WatchAfter";

  /**
   * Nodes hold a poll for at most 5 s. With a much longer timeout, a lost response would leave the
   * map stale for that long.
   */
  private static final long POLL_NANOS = 7_000_000_000L;

  private static final long QUERY_NANOS = 1_000_000_000L;

  /** Minimum interval between refreshes, so that a burst of refusals causes one request. */
  private static final long PAUSE_NANOS = 10_000_000;

  private final ClientSeams seams;
  private final Endpoints endpoints;
  private final Backoff backoff;
  private final boolean isBound;
  private Consumer<ShardMap> onMap = map -> {};
  private Runnable onClusterChanged = () -> {};
  private String cluster;
  private Optional<ShardMap> newest = Optional.empty();
  private int failures;
  private boolean isQuerying;
  private boolean isClosed;

  MapWatch(ClientSeams seams, Endpoints endpoints) {
    this(seams, endpoints, "");
  }

  private MapWatch(ClientSeams seams, Endpoints endpoints, String cluster) {
    this.seams = seams;
    this.endpoints = endpoints;
    this.cluster = cluster;
    this.isBound = !cluster.isEmpty();
    this.backoff = new Backoff(seams.random());
  }

  /** Creates a standalone watch for a node. It accepts only maps of {@code cluster}. */
  public static MapWatch at(ClientSeams seams, ClientConfig config, String cluster) {
    return new MapWatch(seams, new Endpoints(config.endpoints(), seams.random()), cluster);
  }

  /** Sets the listener for newer maps. It runs on the loop. */
  public void onMap(Consumer<ShardMap> listener) {
    onMap = listener;
  }

  /** Sets the listener that runs when a different cluster responds, before its first map. */
  void onClusterChanged(Runnable listener) {
    onClusterChanged = listener;
  }

  /** Begins to watch. */
  public void start() {
    poll();
  }

  /** Ends the watch. */
  public void close() {
    isClosed = true;
  }

  /** Requests the latest map now, in addition to the long poll. */
  public void refresh() {
    if (!isQuerying && !isClosed) {
      isQuerying = true;
      ByteString latest = QueryRequest.newBuilder().setVersion(-1).build().toByteString();
      ask(QUERY, latest, QUERY_NANOS, this::queried);
    }
  }

  /** The id of the cluster that the maps belong to. */
  public String cluster() {
    return cluster;
  }

  /** Why there is no map yet, for error messages. */
  public String cause() {
    return endpoints.cause();
  }

  private void queried(Optional<ByteString> answer) {
    seams.loop().schedule(PAUSE_NANOS, () -> isQuerying = false);
    answer.ifPresentOrElse(this::take, endpoints::next);
  }

  private void poll() {
    if (isClosed) {
      return;
    }
    if (newest.isPresent()) {
      ask(WATCH, after(newest.get().version()), POLL_NANOS, this::polled);
    } else if (failures == 0 || isBound) {
      ByteString latest = QueryRequest.newBuilder().setVersion(-1).build().toByteString();
      ask(QUERY, latest, endpoints.timeoutNanos(QUERY_NANOS), this::polled);
    } else {
      // Only the controller's leader knows the latest map. Without a leader any node's map will do:
      // groups still serve data, and their refusals correct stale entries.
      ask(WATCH, after(0), endpoints.timeoutNanos(QUERY_NANOS), this::polled);
    }
  }

  private static ByteString after(long version) {
    return WatchRequest.newBuilder().setAfterVersion(version).build().toByteString();
  }

  private void polled(Optional<ByteString> answer) {
    if (answer.isPresent()) {
      failures = 0;
      take(answer.get());
      seams.loop().schedule(backoff.nanosAfter(0), this::poll);
    } else {
      endpoints.next();
      seams.loop().schedule(backoff.nanosAfter(failures++ / endpoints.count()), this::poll);
    }
  }

  private void take(ByteString answer) {
    if (isClosed) {
      return;
    }
    try {
      QueryResponse response = QueryResponse.parseFrom(answer);
      Optional<ShardMap> map =
          response.hasMap()
              ? Optional.of(ShardMaps.decode(response.getMap()))
              : Optional.empty(); // the poll timed out
      if (!isOfOurCluster(response.getCluster())) {
        endpoints.next();
        return;
      }
      map.filter(this::isNewer).ifPresent(this::adopt);
    } catch (InvalidProtocolBufferException malformed) {
      endpoints.next();
    }
  }

  private boolean isNewer(ShardMap map) {
    return newest.isEmpty() || map.version() > newest.get().version();
  }

  private void adopt(ShardMap map) {
    newest = Optional.of(map);
    endpoints.learn(map);
    onMap.accept(map);
  }

  /** A client goes on with whatever cluster it finds at its endpoints; a node never does. */
  private boolean isOfOurCluster(String answering) {
    if (answering.equals(cluster)) {
      return true;
    }
    if (isBound) {
      return false;
    }
    if (!cluster.isEmpty()) {
      newest = Optional.empty();
      onClusterChanged.run();
    }
    cluster = answering;
    return true;
  }

  private void ask(
      String method, ByteString request, long timeoutNanos, Consumer<Optional<ByteString>> then) {
    seams
        .rpc()
        .ask(
            endpoints.current(),
            method,
            request,
            timeoutNanos,
            Replies.onLoop(
                seams.loop(),
                response -> {
                  endpoints.answered();
                  then.accept(Optional.of(response));
                },
                failure -> {
                  endpoints.failed(failure);
                  then.accept(Optional.empty());
                }));
  }
}
