package io.flotilla.shardctrler.service;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.raft.host.NodeListener;
import io.flotilla.shardctrler.seat.SeatMessages;
import java.util.Optional;

/**
 * Registers a node's current addresses and store with the controller, and retries until that
 * succeeds.
 *
 * <p>A delayed registration from before a restart can overwrite them with an old address or a lost
 * disk, and peers would then refuse this node. So it registers again at doubling intervals.
 */
final class Registration implements RpcReply {
  private static final long TIMEOUT_NANOS = 2_000_000_000L;
  private static final long RETRY_NANOS = 500_000_000L;

  private final EventLoop loop;
  private final ControllerFront front;
  private final NodeListener listener;
  private final Meter meter;
  private final ByteString request;
  private long pauseNanos = TIMEOUT_NANOS;
  private Optional<Timeout> pause = Optional.empty();
  private boolean isStopped;

  Registration(NodeAccess node, ControllerFront front, String host) {
    this.loop = node.seams().loop();
    this.front = front;
    this.listener = node.listener();
    this.meter = node.seams().meter();
    this.request = SeatMessages.registration(node).toBuilder().setHost(host).build().toByteString();
  }

  /** The controller may have taken this node for outdated, or may need it for a seat. */
  void repeat() {
    pauseNanos = TIMEOUT_NANOS;
    if (pause.isPresent()) {
      pause.get().cancel();
      start();
    }
  }

  void start() {
    pause = Optional.empty();
    if (!isStopped) {
      front.route(new Call(Methods.REGISTER, request, TIMEOUT_NANOS, "self"), this);
    }
  }

  private void again(RpcFailure failure) {
    meter.count("flotilla_shard_registrations_failed_total", 1);
    if (failure.code() == RpcFailure.Code.INVALID_ARGUMENT) {
      listener.refused(failure.message());
    }
    start();
  }

  void stop() {
    isStopped = true;
  }

  @Override
  public void answer(ByteString response) {
    loop.execute(this::rest);
  }

  private void rest() {
    pause = Optional.of(loop.schedule(pauseNanos, this::start));
    pauseNanos *= 2;
  }

  @Override
  public void fail(RpcFailure failure) {
    loop.schedule(RETRY_NANOS, () -> again(failure));
  }
}
