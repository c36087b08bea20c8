package io.flotilla.shardctrler.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.v1.QueryResponse;
import io.flotilla.v1.WatchRequest;

/**
 * Streams maps to one client through successive long polls, which follow the leader. Nothing is
 * sent between maps, and at most one map is queued for a client that does not read.
 */
final class WatchStream implements RpcStream.Listener {
  private static final long RETRY_NANOS = 200_000_000L;

  private final EventLoop loop;
  private final ControllerFront front;
  private final RpcStream stream;
  private long after;
  private boolean isAsked;
  private boolean isAwaitingReady;
  private boolean isClosed;

  WatchStream(EventLoop loop, ControllerFront front, RpcStream stream) {
    this.loop = loop;
    this.front = front;
    this.stream = stream;
  }

  @Override
  public void onFrame(ByteString frame, Runnable taken) {
    loop.execute(
        () -> {
          asked(frame);
          taken.run();
        });
  }

  @Override
  public void onReady() {
    loop.execute(
        () -> {
          if (isAwaitingReady) {
            isAwaitingReady = false;
            poll();
          }
        });
  }

  @Override
  public void onClosed(RpcFailure reason) {
    loop.execute(() -> isClosed = true);
  }

  private void asked(ByteString frame) {
    try {
      WatchRequest request = WatchRequest.parseFrom(frame);
      if (!isAsked && request.getAfterVersion() >= 0) {
        isAsked = true;
        after = request.getAfterVersion();
        poll();
        return;
      }
    } catch (InvalidProtocolBufferException malformed) {
      // Closed below, like any other frame that is not the one request.
    }
    isClosed = true;
    stream.fail(Failures.invalid("Watch takes one request, with after_version below 2^63"));
  }

  private void poll() {
    if (isClosed) {
      return;
    }
    if (!stream.isReady()) {
      isAwaitingReady = true;
      return;
    }
    ByteString request = WatchRequest.newBuilder().setAfterVersion(after).build().toByteString();
    front.route(
        new Call(Methods.WATCH_AFTER, request, 2 * Watchers.HOLD_NANOS_MAX, "watch"),
        Replies.of(
            response -> loop.execute(() -> answered(response)),
            failure -> loop.schedule(RETRY_NANOS, this::poll)));
  }

  private void answered(ByteString response) {
    try {
      QueryResponse answer = QueryResponse.parseFrom(response);
      if (answer.hasMap() && answer.getMap().getVersion() > after && !isClosed) {
        after = answer.getMap().getVersion();
        stream.send(response);
      }
      poll();
    } catch (InvalidProtocolBufferException malformed) {
      loop.schedule(RETRY_NANOS, this::poll);
    }
  }
}
