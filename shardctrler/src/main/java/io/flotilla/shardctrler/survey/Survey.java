package io.flotilla.shardctrler.survey;

import com.google.protobuf.MessageLite;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.InternalApi.Node;
import io.flotilla.base.call.Method;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.HelloRequest;
import io.flotilla.internal.v1.HelloResponse;
import io.flotilla.internal.v1.LinksRequest;
import io.flotilla.internal.v1.LinksResponse;
import io.flotilla.internal.v1.ProfileRequest;
import io.flotilla.internal.v1.ProfileResponse;
import io.flotilla.internal.v1.ReplicasRequest;
import io.flotilla.internal.v1.ReplicasResponse;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Sends the same request to all nodes in parallel. Owned by the loop. */
public final class Survey {
  /** A node that has not answered by then counts as not reachable. */
  public static final long TIMEOUT_NANOS = 1_000_000_000L;

  private final Caller caller;
  private final long timeoutNanos;

  public Survey(EventLoop loop, Rpc rpc) {
    this(Caller.on(loop, rpc), TIMEOUT_NANOS);
  }

  private Survey(Caller caller, long timeoutNanos) {
    this.caller = caller;
    this.timeoutNanos = timeoutNanos;
  }

  /** A survey before a change. A silent node takes only an eighth of the caller's time. */
  public Survey before(Call change) {
    return new Survey(caller, Math.min(TIMEOUT_NANOS, change.remainingNanos() / 8));
  }

  /** A survey whose result is in time for {@code call}, even if a node is silent. */
  public Survey within(Call call) {
    return new Survey(caller, Math.min(TIMEOUT_NANOS, call.remainingNanos() / 4 * 3));
  }

  public void hellos(
      Collection<NodeAddress> nodes, Consumer<SortedMap<Integer, HelloResponse>> then) {
    ask(nodes, Node.HELLO, HelloRequest.getDefaultInstance(), then);
  }

  public void replicas(
      Collection<NodeAddress> nodes, Consumer<SortedMap<Integer, ReplicasResponse>> then) {
    ask(nodes, Node.REPLICAS, ReplicasRequest.getDefaultInstance(), then);
  }

  /** {@code then} gets the responses by node id. Nodes that did not respond are absent. */
  private <Q extends MessageLite, R extends MessageLite> void ask(
      Collection<NodeAddress> nodes,
      Method<Q, R> method,
      Q request,
      Consumer<SortedMap<Integer, R>> then) {
    caller.askAll(
        NodeAddress.clients(nodes),
        method,
        request,
        timeoutNanos,
        results -> then.accept(Caller.Result.responses(results)));
  }

  public Round of(Collection<NodeAddress> nodes) {
    return new Round(nodes);
  }

  /**
   * Several requests at once, so that a silent node costs one timeout. Each returns the responses
   * by node id, which are complete when {@link #then} runs.
   */
  public final class Round {
    private final List<NodeAddress> nodes;
    private Runnable onComplete = () -> {};
    private int open;

    private Round(Collection<NodeAddress> nodes) {
      this.nodes = List.copyOf(nodes);
    }

    public SortedMap<Integer, HelloResponse> hellos() {
      return ask(Node.HELLO, HelloRequest.getDefaultInstance());
    }

    public SortedMap<Integer, ReplicasResponse> replicas() {
      return ask(Node.REPLICAS, ReplicasRequest.getDefaultInstance());
    }

    public SortedMap<Integer, ProfileResponse> profiles() {
      return profiles(ProfileRequest.getDefaultInstance());
    }

    public SortedMap<Integer, ProfileResponse> profiles(ProfileRequest request) {
      return ask(Node.PROFILE, request);
    }

    public SortedMap<Integer, LinksResponse> links() {
      return ask(Node.LINKS, LinksRequest.getDefaultInstance());
    }

    /** Runs {@code task} when all requests have ended. Called in the same task as they are. */
    public void then(Runnable task) {
      onComplete = task;
    }

    private <Q extends MessageLite, R extends MessageLite> SortedMap<Integer, R> ask(
        Method<Q, R> method, Q request) {
      TreeMap<Integer, R> byNode = new TreeMap<>();
      open++;
      Survey.this.ask(
          nodes,
          method,
          request,
          responses -> {
            byNode.putAll(responses);
            if (--open == 0) {
              onComplete.run();
            }
          });
      return byNode;
    }
  }
}
