package io.flotilla.client.admin;

import com.google.protobuf.MessageLite;
import io.flotilla.base.call.Endpoints;
import io.flotilla.base.call.Method;
import io.flotilla.base.call.Retry;
import io.flotilla.base.call.Retry.Next;
import io.flotilla.base.call.Retry.Time;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.client.request.RetriedCall;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Asks the leader of one group, and remembers who that is. Owned by the loop. */
public final class LeaderCalls {
  private final EventLoop loop;
  private final Retry retry;
  private final GroupMembers group;
  private final Endpoints members;
  private final long timeoutNanos;

  /**
   * @param timeoutNanos how long the group may have no leader
   */
  public LeaderCalls(ClientSeams seams, GroupMembers group, long timeoutNanos) {
    this.loop = seams.loop();
    this.retry = new Retry(loop, seams.rpc(), seams.random());
    this.group = group;
    this.members =
        new Endpoints(group.nodes().stream().map(NodeAddress::client).distinct().toList());
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Passes the leader's response to {@code then}, unless {@code whole} is done. A timeout fails
   * {@code whole}.
   *
   * @param answerNanos how long one member may take to answer
   * @param redirect the node that a response names instead: 0 for none, and empty from the leader
   */
  public <Q extends MessageLite, R extends MessageLite> void ask(
      CompletableFuture<?> whole,
      Method<Q, R> method,
      Q request,
      long answerNanos,
      Function<R, Optional<Integer>> redirect,
      Consumer<R> then) {
    Time time = new Time(loop.nanoTime() + timeoutNanos, answerNanos, /* mayOverrun= */ true);
    retry.start(members, method, () -> request, time, new Search<>(whole, redirect, then));
  }

  private final class Search<R, T> extends RetriedCall<R, T> {
    private final Function<R, Optional<Integer>> redirect;
    private final Consumer<R> then;

    /** The last failure at each address. */
    private final TreeMap<String, String> causes = new TreeMap<>();

    Search(CompletableFuture<T> whole, Function<R, Optional<Integer>> redirect, Consumer<R> then) {
      super(whole);
      this.redirect = redirect;
      this.then = then;
    }

    @Override
    public Next answered(R response) {
      Optional<Integer> leader = redirect.apply(response);
      if (leader.isEmpty()) {
        then.accept(response);
        return Next.STOP;
      }
      causes.remove(members.current());
      group.nodes().stream()
          .filter(node -> node.node() == leader.get())
          .forEach(node -> members.prefer(node.client()));
      return Next.OTHER_NODE;
    }

    @Override
    public Next after(String address, RpcFailure failure, Next usual) {
      causes.put(address, failure.message());
      return failure.isDenial() ? Next.STOP : Next.OTHER_NODE;
    }

    @Override
    public void timedOut(Optional<RpcFailure> refusal, RpcFailure last) {
      StringBuilder why = new StringBuilder("no leader of group " + group.gid() + " responds");
      for (NodeAddress node : group.nodes()) {
        Optional.ofNullable(causes.remove(node.client()))
            .ifPresent(cause -> why.append("; node " + node.node() + ": " + cause));
      }
      fail(FlotillaException.Code.UNAVAILABLE, why.toString());
    }
  }
}
