package io.flotilla.sim.base.frames;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Records the callbacks of streams. It takes messages at once unless it is stalled. */
final class Recorder implements RpcStream.Listener {
  final List<RpcStream> streams = new ArrayList<>();
  final List<ByteString> messages = new ArrayList<>();
  final List<RpcFailure> closes = new ArrayList<>();
  final ArrayDeque<Runnable> untaken = new ArrayDeque<>();
  boolean isStalled;

  RpcStream.Listener accept(RpcStream stream) {
    streams.add(stream);
    return this;
  }

  void resume() {
    isStalled = false;
    while (!untaken.isEmpty()) {
      untaken.remove().run();
    }
  }

  @Override
  public void onFrame(ByteString message, Runnable taken) {
    messages.add(message);
    if (isStalled) {
      untaken.add(taken);
    } else {
      taken.run();
    }
  }

  @Override
  public void onReady() {}

  @Override
  public void onClosed(RpcFailure reason) {
    closes.add(reason);
  }
}
