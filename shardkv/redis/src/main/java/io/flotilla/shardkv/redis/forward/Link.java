package io.flotilla.shardkv.redis.forward;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.InternalApi.RedisCommits;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.ForwardFrame;
import io.flotilla.internal.v1.ForwardStep;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Function;

/** One end of a stream between an origin and a host. Its callbacks run on the loop. */
final class Link implements RpcStream.Listener {
  private static final int FRAME_BYTES = 1 << 20;

  private final EventLoop loop;
  private final Consumer<ForwardStep> onStep;
  private final Runnable onClosed;
  private final RpcStream stream;

  /**
   * Each batch has only a few steps under way, and the limits of the connections bound the batches.
   */
  private final ArrayDeque<ForwardStep> waiting = new ArrayDeque<>();

  private boolean isClosed;

  Link(
      EventLoop loop,
      Function<RpcStream.Listener, RpcStream> open,
      Consumer<ForwardStep> onStep,
      Runnable onClosed) {
    this.loop = loop;
    this.onStep = onStep;
    this.onClosed = onClosed;
    this.stream = open.apply(this);
  }

  /** The steps of one task share a frame. */
  void send(long run, ForwardStep.Builder step) {
    if (isClosed) {
      return;
    }
    waiting.add(step.setRun(run).build());
    if (waiting.size() == 1) {
      loop.execute(this::flush);
    }
  }

  private void flush() {
    while (!waiting.isEmpty() && stream.isReady()) {
      ForwardFrame.Builder frame = ForwardFrame.newBuilder();
      for (int bytes = 0; bytes < FRAME_BYTES && !waiting.isEmpty(); ) {
        bytes += waiting.element().getSerializedSize();
        frame.addSteps(waiting.remove());
      }
      stream.send(frame.build().toByteString());
    }
  }

  void close() {
    if (!isClosed) {
      isClosed = true;
      waiting.clear();
      stream.close();
      onClosed.run();
    }
  }

  @Override
  public void onFrame(ByteString frame, Runnable taken) {
    loop.execute(() -> {
      taken.run();
      RedisCommits.FORWARD.requestIn(frame).ifPresentOrElse(this::take, this::close);
    });
  }

  private void take(ForwardFrame frame) {
    for (ForwardStep step : frame.getStepsList()) {
      if (!isClosed) {
        onStep.accept(step);
      }
    }
  }

  @Override
  public void onReady() {
    loop.execute(this::flush);
  }

  @Override
  public void onClosed(RpcFailure reason) {
    loop.execute(this::close);
  }
}
