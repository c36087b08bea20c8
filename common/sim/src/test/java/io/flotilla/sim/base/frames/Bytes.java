package io.flotilla.sim.base.frames;

import com.google.protobuf.ByteString;
import io.flotilla.base.frames.FrameLimits;
import java.nio.ByteBuffer;

/** The format of frames as the manual gives it, without the production code. */
final class Bytes {
  static final String METHOD = "test/Talk";
  static final int MESSAGE_BYTES_MAX = 1 << 20;
  static final FrameLimits LIMITS = new FrameLimits(MESSAGE_BYTES_MAX, 4 << 20, 15_000_000_000L);

  static final int MESSAGE = 0;
  static final int OPEN = 1;
  static final int ACCEPT = 2;
  static final int ALIVE = 3;
  static final int CLOSE = 4;

  static final ByteString HELLO =
      text("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
          .concat(ByteString.fromHex("000006040000000000f10700000001"));
  static final ByteString WELCOME = text("FLOTILLA/1\n");

  /** All that a caller sends before its first message, and all that a server does. */
  static final ByteString OPENING = HELLO.concat(frame(OPEN, text(METHOD + "\n")));

  static final ByteString ACCEPTING = WELCOME.concat(frame(ACCEPT, ByteString.EMPTY));

  private Bytes() {}

  static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static ByteString header(int kind, int length) {
    return ByteString.copyFrom(ByteBuffer.allocate(5).put((byte) kind).putInt(length).array());
  }

  static ByteString frame(int kind, ByteString body) {
    return header(kind, body.size()).concat(body);
  }
}
