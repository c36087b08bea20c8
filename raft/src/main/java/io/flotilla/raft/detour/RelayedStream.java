package io.flotilla.raft.detour;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.call.LoopServer;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.RelayRequest;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Function;

/**
 * Listens to a caller's stream, and joins it to a stream to the target that its first frame names.
 * A frame fills its sender's window until the other side is ready for it. Owned by the loop.
 */
final class RelayedStream implements RpcStream.Listener {
  private record Held(ByteString frame, Runnable taken) {}

  private final EventLoop loop;
  private final Rpc direct;
  private final Function<RelayRequest, Optional<RpcFailure>> refusals;
  private final RpcStream caller;
  private final ArrayDeque<Held> requests = new ArrayDeque<>();
  private final ArrayDeque<Held> responses = new ArrayDeque<>();
  private Optional<RpcStream> target = Optional.empty();
  private boolean isOver;

  RelayedStream(
      EventLoop loop,
      Rpc direct,
      Function<RelayRequest, Optional<RpcFailure>> refusals,
      RpcStream caller) {
    this.loop = loop;
    this.direct = direct;
    this.refusals = refusals;
    this.caller = caller;
  }

  @Override
  public void onFrame(ByteString frame, Runnable taken) {
    loop.execute(() -> {
      if (target.isPresent() || isOver) {
        hold(requests, new Held(frame, taken));
      } else {
        connect(frame);
        taken.run();
      }
    });
  }

  @Override
  public void onReady() {
    loop.execute(this::flush);
  }

  @Override
  public void onClosed(RpcFailure reason) {
    loop.execute(() -> end(reason));
  }

  private void connect(ByteString first) {
    Optional<RelayRequest> envelope = InternalApi.Relay.CALL.requestIn(first);
    Optional<RpcFailure> refusal = envelope.map(refusals).orElse(Optional.of(LoopServer.MALFORMED));
    if (refusal.isPresent()) {
      end(refusal.get());
    } else {
      target = envelope.map(to -> direct.open(to.getAddress(), to.getMethod(), new Target()));
    }
  }

  private void hold(ArrayDeque<Held> queue, Held held) {
    if (isOver) {
      held.taken().run();
    } else {
      queue.add(held);
      flush();
    }
  }

  private void flush() {
    target.ifPresent(stream -> pass(requests, stream));
    pass(responses, caller);
  }

  private static void pass(ArrayDeque<Held> queue, RpcStream to) {
    while (!queue.isEmpty() && to.isReady()) {
      Held next = queue.remove();
      to.send(next.frame());
      next.taken().run();
    }
  }

  /** The caller learns why the target's stream has ended, because it may prove that nothing ran. */
  private void end(RpcFailure reason) {
    if (!isOver) {
      isOver = true;
      target.ifPresent(RpcStream::close);
      responses.forEach(held -> caller.send(held.frame()));
      caller.fail(reason);
      responses.forEach(held -> held.taken().run());
      requests.forEach(held -> held.taken().run());
      responses.clear();
      requests.clear();
    }
  }

  private final class Target implements RpcStream.Listener {
    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      loop.execute(() -> hold(responses, new Held(frame, taken)));
    }

    @Override
    public void onReady() {
      loop.execute(RelayedStream.this::flush);
    }

    @Override
    public void onClosed(RpcFailure reason) {
      loop.execute(() -> end(reason));
    }
  }
}
