package io.flotilla.shardctrler.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.ControllerCall;

/**
 * Routes controller calls on every node: served locally on the controller's leader, otherwise
 * forwarded. Owned by the loop.
 */
final class ControllerFront {
  private final EventLoop loop;
  private final Backend backend;
  private final ControllerForwarder forwarder;
  private final WatchRelay relay;

  ControllerFront(EventLoop loop, Backend backend, ControllerForwarder forwarder) {
    this.loop = loop;
    this.backend = backend;
    this.forwarder = forwarder;
    this.relay = new WatchRelay(loop, forwarder);
  }

  /** Binds everything, before the port opens, and begins to follow the map. */
  void bind(RpcServer server) {
    for (String method : Methods.SERVED) {
      server.bind(method, (call, reply) -> loop.execute(() -> route(call, reply)));
    }
    server.bind(Methods.FORWARD, (call, reply) -> loop.execute(() -> serveForwarded(call, reply)));
    server.bindStream(Methods.WATCH, stream -> new WatchStream(loop, this, stream));
    relay.start();
  }

  /** Serves a call of a client, or of a role of this node. */
  void route(Call call, RpcReply reply) {
    if (backend.leads()) {
      backend.serve(call, reply);
    } else if (call.method().equals(Methods.WATCH_AFTER)) {
      relay.take(call, backend.leaderAddress(), reply);
    } else if (call.method().equals(Methods.QUERY)) {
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

  private void serveForwarded(Call call, RpcReply reply) {
    ForwardedReply wrapping = new ForwardedReply(reply, backend, this::leaderAddress);
    if (!backend.leads()) {
      wrapping.elsewhere();
      return;
    }
    try {
      ControllerCall inner = ControllerCall.parseFrom(call.request());
      backend.serve(
          new Call(inner.getMethod(), inner.getRequest(), call.remainingNanos(), call.caller()),
          wrapping);
    } catch (InvalidProtocolBufferException malformed) {
      reply.fail(Failures.invalid("malformed request"));
    }
  }
}
