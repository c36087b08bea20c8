package io.flotilla.base.grpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.rpc.Wire;
import io.flotilla.base.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The frames for one peer: a bounded queue in front of one stream.
 *
 * <p>There is no timer. The first send after the backoff reconnects, so an idle link does nothing.
 * Any thread may send, but only the loop uses the stream. Listeners are called without this lock.
 */
final class WireLink {
  private final String address;
  private final Supplier<GrpcRpc> clients;
  private final EventLoop loop;
  private final WireLimits limits;
  private final Consumer<String> onDown;
  private final Consumer<Throwable> onFatal;
  private final ArrayDeque<ByteString> queue = new ArrayDeque<>();
  private long queuedBytes;
  private long pauseNanos;
  private long retryNanos;
  private boolean paused;
  private boolean retired;

  /** Holds the connection of this link only. It outlives the attempts that wait for it. */
  private volatile GrpcRpc connection;

  private Rpc rpc;

  /** The current attempt. Any other attempt has ended. */
  private Attempt current;

  WireLink(
      String address,
      Supplier<GrpcRpc> clients,
      EventLoop loop,
      WireLimits limits,
      Consumer<String> onDown,
      Consumer<Throwable> onFatal) {
    this.onFatal = onFatal;
    this.address = address;
    this.clients = clients;
    this.connection = clients.get();
    this.rpc = connection.withFrames(GrpcWire.FRAMES);
    this.loop = loop;
    this.limits = limits;
    this.onDown = onDown;
    this.pauseNanos = limits.backoffNanosMin();
    this.current = new Attempt();
    this.current.over = true;
  }

  synchronized boolean send(ByteString frame) {
    if (frame.size() > limits.frameBytesMax()
        || queuedBytes + frame.size() > limits.queueBytesMax()) {
      return false;
    }
    if (retired || (current.over && !startAttempt())) {
      return false;
    }
    Attempt attempt = current;
    boolean isInLoop = loop.inLoop();
    if (isInLoop && queue.isEmpty() && attempt.stream.isReady()) {
      attempt.stream.send(frame);
      return true;
    }
    if (!isInLoop && queue.isEmpty()) {
      loop.execute(() -> drain(attempt));
    }
    queue.add(frame);
    queuedBytes += frame.size();
    return true;
  }

  /** Closes the link permanently if it is down. Returns whether it is closed. */
  synchronized boolean retire() {
    if (current.over && !retired) {
      retired = true;
      loop.execute(this::close);
    }
    return retired;
  }

  /** See {@link Wire#reconnect}. A new stream would not do: it would use the same socket. */
  synchronized void reconnect() {
    if (current.connected && !current.over) {
      end(current);
      GrpcRpc silent = connection;
      connection = clients.get();
      rpc = connection.withFrames(GrpcWire.FRAMES);
      loop.execute(silent::close);
    }
  }

  /** Closes the connection. Called without the lock: gRPC may call listeners. */
  void close() {
    connection.close();
  }

  private boolean startAttempt() {
    if (paused && loop.nanoTime() - retryNanos < 0) {
      return false;
    }
    Attempt attempt = new Attempt();
    current = attempt;
    loop.execute(attempt::connect);
    return true;
  }

  /** Sends queued frames one at a time while the stream is ready. */
  private void drain(Attempt attempt) {
    while (sendFirst(attempt)) {
      // The lock is free between two frames: a sender never waits for a whole queue.
    }
  }

  private synchronized boolean sendFirst(Attempt attempt) {
    if (attempt != current || queue.isEmpty() || !attempt.stream.isReady()) {
      return false;
    }
    ByteString frame = queue.remove();
    queuedBytes -= frame.size();
    attempt.stream.send(frame);
    return true;
  }

  private synchronized void connected(Attempt attempt) {
    if (attempt == current) {
      attempt.connected = true;
      pauseNanos = limits.backoffNanosMin();
    }
  }

  private void broken(Attempt attempt) {
    synchronized (this) {
      if (attempt.over) {
        return;
      }
      end(attempt);
      paused = true;
      retryNanos = loop.nanoTime() + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, limits.backoffNanosMax());
    }
    onDown.accept(address);
  }

  private void end(Attempt attempt) {
    attempt.over = true;
    queue.clear();
    queuedBytes = 0;
  }

  /** One stream, from the decision to open it to its end. Fields under the link's lock. */
  private final class Attempt implements RpcStream.Listener {
    private RpcStream stream = ClosedStream.INSTANCE;
    private boolean connected;
    private boolean over;

    /** Runs as a task of its own, so that the sender's turn does not wait for it. */
    void connect() {
      try {
        synchronized (WireLink.this) {
          stream = rpc.open(address, GrpcWire.FRAMES, this);
        }
      } catch (RuntimeException defect) {
        onFatal.accept(defect);
      }
    }

    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      taken.run();
    }

    @Override
    public void onReady() {
      connected(this);
      drain(this);
    }

    @Override
    public void onClosed(RpcFailure reason) {
      broken(this);
    }
  }
}
