package io.flotilla.shardctrler.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.v1.QueryResponse;
import io.flotilla.v1.WatchRequest;

/**
 * Serves the long polls on a node that does not lead the controller, from one shared poll at the
 * leader. Forwarding the polls of a thousand clients would fill the single connection and delay
 * leases and registrations.
 *
 * <p>The shared poll runs even without waiting clients, so that this node can give new clients a
 * map while the controller has no leader. Owned by the loop.
 */
final class WatchRelay {
  private static final String CALLER = "watch relay";
  private static final long RETRY_NANOS = 1_000_000_000L;

  private final EventLoop loop;
  private final ControllerForwarder forwarder;
  private final Watchers watchers;
  private ByteString newest = ByteString.EMPTY;
  private String cluster = "";
  private long version = -1;
  private boolean isPolling;

  WatchRelay(EventLoop loop, ControllerForwarder forwarder) {
    this.loop = loop;
    this.forwarder = forwarder;
    this.watchers = new Watchers(loop, () -> version, () -> newest, () -> cluster);
  }

  /** Follows the map from now on. */
  void start() {
    poll("");
  }

  /**
   * Takes a poll.
   *
   * @param hint client address of the leader; empty if not known
   */
  void take(Call call, String hint, RpcReply reply) {
    if (newest.isEmpty()) {
      // Without a map this node cannot tell that nothing has changed.
      forwarder.forward(call, hint, reply);
    } else {
      try {
        long after = WatchRequest.parseFrom(call.request()).getAfterVersion();
        watchers.await(after, call.remainingNanos(), reply);
      } catch (InvalidProtocolBufferException malformed) {
        reply.fail(Failures.invalid("malformed request"));
        return;
      }
    }
    poll(hint);
  }

  private void poll(String hint) {
    if (isPolling) {
      return;
    }
    isPolling = true;
    ByteString request =
        WatchRequest.newBuilder().setAfterVersion(Math.max(0, version)).build().toByteString();
    forwarder.forward(
        new Call(Methods.WATCH_AFTER, request, 2 * Watchers.HOLD_NANOS_MAX, CALLER),
        hint,
        Replies.onLoop(loop, this::answered, failure -> failed()));
  }

  private void answered(ByteString response) {
    isPolling = false;
    try {
      QueryResponse answer = QueryResponse.parseFrom(response);
      if (answer.hasMap() && answer.getMap().getVersion() > version) {
        version = answer.getMap().getVersion();
        cluster = answer.getCluster();
        newest = response;
        watchers.onApplied();
      }
      poll("");
    } catch (InvalidProtocolBufferException malformed) {
      failed();
    }
  }

  /** No leader responds. Fail the waiting polls, so that their callers can try another node. */
  private void failed() {
    isPolling = false;
    watchers.dismiss();
    loop.schedule(RETRY_NANOS, () -> poll(""));
  }
}
