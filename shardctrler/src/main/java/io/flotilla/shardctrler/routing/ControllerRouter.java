package io.flotilla.shardctrler.routing;

import io.flotilla.base.call.InternalApi;
import io.flotilla.base.call.LocalCaller;
import io.flotilla.base.call.LoopServer;
import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.request.PublicApi.Controller;
import io.flotilla.internal.v1.ControllerAnswer;
import io.flotilla.internal.v1.ControllerCall;
import java.util.Set;

/**
 * Routes controller calls on every node: served locally on the controller's leader, otherwise
 * forwarded. Owned by the loop.
 */
public final class ControllerRouter {
  private final EventLoop loop;
  private final ControllerBackend backend;
  private final ControllerForwarder forwarder;
  private final WatchRelay relay;

  public ControllerRouter(
      EventLoop loop, ControllerBackend backend, ControllerForwarder forwarder) {
    this.loop = loop;
    this.backend = backend;
    this.forwarder = forwarder;
    this.relay = new WatchRelay(loop, forwarder);
  }

  /** Binds the leader's methods, before the port opens, and begins to follow the map. */
  public void bind(RpcServer server, Set<String> methods) {
    for (String method : methods) {
      server.bind(method, (call, reply) -> loop.execute(() -> route(call, reply)));
    }
    new LoopServer(loop, server).bind(InternalApi.Forward.CONTROLLER, this::serveForwarded);
    server.bindStream(
        Controller.WATCH.name(), stream -> new WatchStream(loop, caller(), stream).listener());
    relay.start();
  }

  /** How the parts of this node call the controller. */
  public LocalCaller caller() {
    return new LocalCaller(loop, this::route);
  }

  private void route(Call call, RpcReply reply) {
    if (backend.leads()) {
      backend.serve(call, reply);
    } else if (call.method().equals(Controller.WATCH_AFTER.name())) {
      relay.take(call, backend.leaderAddress(), reply);
    } else if (call.method().equals(Controller.QUERY.name())) {
      relay.query(call, backend.leaderAddress(), reply);
    } else {
      forwarder.forward(call, backend.leaderAddress(), reply);
    }
  }

  /** A node without a controller replica falls back on the forwarder's last leader. */
  private String leaderAddress() {
    String known = backend.leaderAddress();
    return known.isEmpty() ? forwarder.leader() : known;
  }

  private void serveForwarded(ControllerCall inner, Reply<ControllerAnswer> reply) {
    ForwardedReply wrapping = new ForwardedReply(reply, backend, this::leaderAddress);
    if (backend.leads()) {
      Call outer = reply.call();
      backend.serve(
          new Call(inner.getMethod(), inner.getRequest(), outer.remainingNanos(), outer.caller()),
          wrapping);
    } else {
      wrapping.elsewhere();
    }
  }
}
