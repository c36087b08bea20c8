package io.flotilla.raft.detour;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import java.util.Optional;

/** A stream that tells its route what it hears, and that the route can end. Used on the loop. */
final class RoutedStream implements RpcStream {
  private final EventLoop loop;
  private final Route route;
  private final Listener listener;
  private Optional<RpcStream> inner = Optional.empty();
  private volatile boolean isOver;

  RoutedStream(EventLoop loop, Route route, Listener listener) {
    this.loop = loop;
    this.route = route;
    this.listener = listener;
  }

  void open(Rpc rpc, String address, String method) {
    route.opened(this);
    inner = Optional.of(rpc.open(address, method, new Events()));
  }

  @Override
  public boolean isReady() {
    return inner.orElseThrow().isReady();
  }

  @Override
  public void send(ByteString frame) {
    route.use();
    inner.orElseThrow().send(frame);
  }

  @Override
  public void close() {
    isOver = true;
    route.closed(this);
    inner.orElseThrow().close();
  }

  /** Closes the stream, and tells its listener as if the connection had broken. */
  void end(RpcFailure reason) {
    boolean isTold = isOver;
    close();
    if (!isTold) {
      listener.onClosed(reason);
    }
  }

  private final class Events implements Listener {
    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      route.heard();
      listener.onFrame(frame, taken);
    }

    @Override
    public void onReady() {
      route.heard();
      listener.onReady();
    }

    @Override
    public void onClosed(RpcFailure reason) {
      if (!isOver) {
        isOver = true;
        route.failed(reason);
        loop.execute(() -> route.closed(RoutedStream.this));
        listener.onClosed(reason);
      }
    }
  }
}
