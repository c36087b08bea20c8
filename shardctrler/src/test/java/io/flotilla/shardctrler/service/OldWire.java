package io.flotilla.shardctrler.service;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Wire;
import io.flotilla.raft.transport.Frame;
import io.flotilla.raft.transport.LinkProbe;
import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * The wire of a release before 0.10, whose frames have no mark, and which skips veiled messages.
 *
 * @param onMessage gets the sender of each frame with a message that such a release would read
 */
record OldWire(Wire wire, IntConsumer onMessage) implements Wire {
  /** Group 0 and incarnation 0, from replica 0, and the kind of the mark. */
  private static final byte[] MARK = {0, 0, 0, 8};

  @Override
  public void listen(Listener listener) {
    wire.listen(
        new Listener() {
          @Override
          public void onFrame(ByteString bytes, Runnable taken) {
            Frame frame = Frame.parse(bytes).orElseThrow();
            if (frame.items().stream()
                .anyMatch(item -> item.from() > 0 && LinkProbe.of(item).isEmpty())) {
              onMessage.accept(frame.header().from());
            }
            if (frame.items().stream().anyMatch(item -> item.from() < 0)) {
              taken.run();
            } else {
              listener.onFrame(bytes, taken);
            }
          }

          @Override
          public void onDown(String address) {
            listener.onDown(address);
          }
        });
  }

  /** Turns the mark into an item of a kind that nobody knows. */
  @Override
  public boolean send(String address, ByteString frame) {
    byte[] bytes = frame.toByteArray();
    for (int at = bytes.length - MARK.length; at >= 0; at--) {
      if (Arrays.equals(bytes, at, at + MARK.length, MARK, 0, MARK.length)) {
        byte[] changed = bytes.clone();
        changed[at + MARK.length - 1] = 99;
        ByteString other = ByteString.copyFrom(changed);
        if (Frame.parse(other).filter(read -> !read.isMarked()).isPresent()) {
          return wire.send(address, other);
        }
      }
    }
    throw new AssertionError("a frame has no mark");
  }
}
