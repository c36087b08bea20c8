package io.flotilla.base.frames;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.flotilla.base.rpc.SlowTransferDetector;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** One frame. It is sent as the number of its kind, the length of its body, and the body. */
record Frame(Kind kind, ByteString body) {
  /**
   * The caller's first bytes: a valid start of HTTP/2, with one setting from the experimental
   * range. Any server or proxy of gRPC ignores that setting and answers at once, without an error.
   */
  static final ByteString HELLO =
      ByteString.copyFrom(
          "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\6\4\0\0\0\0\0\361\007\0\0\0\1",
          StandardCharsets.ISO_8859_1);

  /** The server's first bytes. They are not HTTP/2, so whatever insists on that stops them. */
  static final ByteString WELCOME = ByteString.copyFromUtf8("FLOTILLA/1\n");

  static final int HEADER_BYTES = 5;

  /** The largest body of all kinds but {@code MESSAGE}. */
  static final int CONTROL_BYTES_MAX = 16 << 10;

  /** The ordinals are part of the format. */
  enum Kind {
    MESSAGE,
    OPEN,
    ACCEPT,
    ALIVE,
    CLOSE
  }

  static Frame close(RpcFailure reason) {
    RpcFailure sent = reason.asSent();
    return of(Kind.CLOSE, sent.code().name(), sent.message());
  }

  /** A frame whose body is two texts. The first has no line feed. */
  static Frame of(Kind kind, String first, String second) {
    return new Frame(kind, ByteString.copyFromUtf8(first + "\n" + second));
  }

  String first() {
    return body.toStringUtf8().split("\n", 2)[0];
  }

  String second() {
    String[] texts = body.toStringUtf8().split("\n", 2);
    return texts.length == 2 ? texts[1] : "";
  }

  /** The reason in a {@code CLOSE}. An unknown code proves nothing. */
  RpcFailure reason() {
    return new RpcFailure(Code.received(first()).orElse(Code.NO_ANSWER), second());
  }

  ByteString encoded() {
    byte[] header = new byte[HEADER_BYTES];
    ByteBuffer.wrap(header).put(numberOf(kind)).putInt(body.size());
    return UnsafeByteOperations.unsafeWrap(header).concat(body);
  }

  @SuppressWarnings("EnumOrdinal")
  private static byte numberOf(Kind kind) {
    return (byte) kind.ordinal();
  }

  /** An {@code ALIVE} which says that a message is arriving slowly. */
  static Frame stillReading(long patienceNanos) {
    byte seconds = (byte) TimeUnit.NANOSECONDS.toSeconds(patienceNanos);
    return new Frame(Kind.ALIVE, ByteString.copyFrom(new byte[] {seconds}));
  }

  /** For how long such an {@code ALIVE} asks the sender of the message to wait. */
  OptionalLong patienceNanos() {
    if (body.isEmpty()) {
      return OptionalLong.empty();
    }
    long nanos = TimeUnit.SECONDS.toNanos(Byte.toUnsignedInt(body.byteAt(0)));
    return OptionalLong.of(Math.min(nanos, SlowTransferDetector.PATIENCE_NANOS_MAX));
  }
}
