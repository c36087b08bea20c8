package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import java.util.function.Consumer;

/**
 * Runs each callback of a stream as a task of {@code loop}. A frame counts against the stream's
 * window until its task has run.
 */
public record LoopListener(
    EventLoop loop, Consumer<ByteString> frames, Runnable ready, Consumer<RpcFailure> closed)
    implements RpcStream.Listener {
  @Override
  public void onFrame(ByteString frame, Runnable taken) {
    loop.execute(() -> {
      frames.accept(frame);
      taken.run();
    });
  }

  @Override
  public void onReady() {
    loop.execute(ready);
  }

  @Override
  public void onClosed(RpcFailure reason) {
    loop.execute(() -> closed.accept(reason));
  }
}
