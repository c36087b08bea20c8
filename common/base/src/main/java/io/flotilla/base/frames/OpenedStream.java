package io.flotilla.base.frames;

import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.runtime.EventLoop;
import java.util.function.LongConsumer;

/** The caller's side of a stream. It becomes ready when the server has accepted it. */
final class OpenedStream extends FramedStream {
  private final Frame request;
  private final Runnable onGreeted;
  private final LongConsumer onSlow;

  /**
   * @param request the {@code OPEN}, which is sent only to a server that speaks frames
   * @param onSlow hears of slow messages in both directions
   */
  OpenedStream(
      ByteStream socket,
      EventLoop loop,
      FrameLimits limits,
      Frame request,
      Runnable onGreeted,
      LongConsumer onSlow) {
    super(socket, loop, limits, Frame.WELCOME);
    this.request = request;
    this.onGreeted = onGreeted;
    this.onSlow = onSlow;
    socket.write(Frame.HELLO);
  }

  @Override
  void readsSlowly(long patienceNanos) {
    onSlow.accept(patienceNanos);
  }

  @Override
  void writesSlowly(long patienceNanos) {
    onSlow.accept(patienceNanos);
  }

  @Override
  void greeted() {
    write(request);
    keepAlive();
    onGreeted.run();
  }

  @Override
  boolean shakeHands(Frame frame) {
    if (frame.kind() != Frame.Kind.ACCEPT) {
      return false;
    }
    open();
    onWritable();
    return true;
  }
}
