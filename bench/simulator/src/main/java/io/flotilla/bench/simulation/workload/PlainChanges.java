package io.flotilla.bench.simulation.workload;

import com.google.protobuf.MessageLite;
import io.flotilla.base.call.Method;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.request.PublicApi;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.v1.FeedRequest;
import io.flotilla.v1.FeedResponse;
import io.flotilla.v1.WatchKeysRequest;
import io.flotilla.v1.WatchKeysResponse;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Opens watches and feeds as a program in another language does, each at the next node. They have
 * the library's interfaces, so that they get its judges, but they end with their node.
 */
public final class PlainChanges {
  private final SimCluster cluster;
  private final Rpc rpc;
  private int node;

  public PlainChanges(SimCluster cluster, String machine) {
    this.cluster = cluster;
    this.rpc = cluster.simulation().network().rpc(cluster.simulation().node(machine));
    this.node = cluster.simulation().random(machine + " calls").nextInt(cluster.nodes().size());
  }

  /**
   * The watch returns each response, also one without changes. All changes of a response have its
   * token, which lies after the last of them.
   */
  public CompletableFuture<Watch> watch(WatchSpec spec) {
    WatchKeysRequest.Builder request =
        WatchKeysRequest.newBuilder().setWithPrevious(spec.hasPrevious());
    if (spec.isPrefix()) {
      request.setPrefix(spec.key());
    } else {
      request.setKey(spec.key());
    }
    spec.version().ifPresent(request::setAfterVersion);
    spec.token().ifPresent(token -> request.setToken(token.toString()));
    PlainResponses<WatchKeysResponse> responses = open(PublicApi.Watches.WATCH, request.build());
    return responses.next().thenApply(first -> new Watching(responses, first));
  }

  public CompletableFuture<Feed> feed(FeedSpec spec) {
    FeedRequest.Builder request =
        FeedRequest.newBuilder()
            .setPrefix(spec.prefix())
            .setWithPrevious(spec.hasPrevious())
            .setIntervalMs(Math.toIntExact(spec.interval().toMillis()));
    spec.start().ifPresent(token -> request.setToken(token.toString()));
    return CompletableFuture.completedFuture(
        new Feeding(open(PublicApi.Watches.FEED, request.build())));
  }

  private <Q extends MessageLite, T extends MessageLite> PlainResponses<T> open(
      Method<Q, T> method, Q request) {
    node = node % cluster.nodes().size() + 1;
    String address = cluster.addresses().get(node - 1);
    PlainResponses<T> responses = new PlainResponses<>(cluster.simulation(), method.responses());
    responses.open(listener -> rpc.open(address, method.name(), listener), request);
    return responses;
  }

  private static final class Watching implements Watch {
    private final PlainResponses<WatchKeysResponse> responses;
    private WatchToken token;

    Watching(PlainResponses<WatchKeysResponse> responses, WatchKeysResponse first) {
      this.responses = responses;
      this.token = WatchToken.parse(first.getToken());
    }

    @Override
    public CompletableFuture<List<KeyChange>> next() {
      return responses.next().thenApply(this::changesOf);
    }

    private List<KeyChange> changesOf(WatchKeysResponse response) {
      token = WatchToken.parse(response.getToken());
      return response.getChangesList().stream().map(event -> KeyChange.of(event, token)).toList();
    }

    @Override
    public WatchToken token() {
      return token;
    }

    @Override
    public void close() {
      responses.close();
    }
  }

  private final class Feeding implements Feed {
    private final PlainResponses<FeedResponse> responses;

    Feeding(PlainResponses<FeedResponse> responses) {
      this.responses = responses;
    }

    @Override
    public CompletableFuture<FeedEvent> next() {
      return responses
          .next()
          .thenCompose(response ->
              response.getSerializedSize() == 0
                  ? next()
                  : CompletableFuture.completedFuture(eventOf(response)));
    }

    private FeedEvent eventOf(FeedResponse response) {
      if (response.hasCut()) {
        WatchToken token = WatchToken.parse(response.getCut().getToken());
        long[] positions = token.positions(cluster.id(), 0, cluster.config().shards());
        Instant time = Instant.ofEpochMilli(response.getCut().getTimeMs());
        return new FeedEvent.Resolved(
            Cut.of(cluster.id(), time, positions).withEras(token.eras(0, positions.length)));
      }
      return response.getChangesCount() > 0
          ? new FeedEvent.Changes(response.getChangesList().stream().map(FeedChange::of).toList())
          : new FeedEvent.Delayed(response.getDelay());
    }

    /** The stream does not tell it. */
    @Override
    public boolean isDurable() {
      return true;
    }

    @Override
    public void close() {
      responses.close();
    }
  }
}
