package io.flotilla.base.frames;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.frames.Frame.Kind;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Finds a greeting and then frames in bytes that arrive in pieces of any size. It holds at most
 * twice the bytes that have arrived of a frame, whatever length that frame has announced.
 */
final class FrameReader {
  private static final Kind[] KINDS = Kind.values();
  private static final byte[] NONE = {};

  private final ByteString greeting;
  private int greeted;
  private long header;
  private int headerBytes;
  private byte[] body = NONE;
  private int bodyBytes;

  FrameReader(ByteString greeting) {
    this.greeting = greeting;
  }

  boolean isGreeted() {
    return greeted == greeting.size();
  }

  /** Whether a part of a frame has arrived. */
  boolean isInFrame() {
    return headerBytes > 0;
  }

  /** The memory of the incomplete frame. */
  int heldBytes() {
    return body.length;
  }

  /** Consumes the bytes that belong to the greeting. */
  void greet(ByteBuffer bytes) throws ProtocolException {
    while (!isGreeted() && bytes.hasRemaining()) {
      if (bytes.get() != greeting.byteAt(greeted++)) {
        throw new ProtocolException("the other side does not speak frames");
      }
    }
  }

  /** Consumes bytes up to the end of the next frame; empty if it has consumed all without one. */
  Optional<Frame> next(ByteBuffer bytes, int messageBytesMax) throws ProtocolException {
    for (; headerBytes < Frame.HEADER_BYTES; headerBytes++) {
      if (!bytes.hasRemaining()) {
        return Optional.empty();
      }
      header = header << Byte.SIZE | Byte.toUnsignedInt(bytes.get());
    }
    Kind kind = kind();
    int length = length(kind == Kind.MESSAGE ? messageBytesMax : Frame.CONTROL_BYTES_MAX);
    int count = Math.min(length - bodyBytes, bytes.remaining());
    if (bodyBytes + count > body.length) {
      body = Arrays.copyOf(body, (int) Math.min(length, 2L * (bodyBytes + count)));
    }
    bytes.get(body, bodyBytes, count);
    bodyBytes += count;
    if (bodyBytes < length) {
      return Optional.empty();
    }
    Frame frame = new Frame(kind, UnsafeByteOperations.unsafeWrap(body));
    clear();
    return Optional.of(frame);
  }

  /** Drops the incomplete frame. */
  void clear() {
    header = 0;
    headerBytes = 0;
    body = NONE;
    bodyBytes = 0;
  }

  private Kind kind() throws ProtocolException {
    int number = (int) (header >>> Integer.SIZE);
    if (number >= KINDS.length) {
      throw new ProtocolException("a frame of the unknown kind " + number);
    }
    return KINDS[number];
  }

  private int length(int bytesMax) throws ProtocolException {
    long length = Integer.toUnsignedLong((int) header);
    if (length > bytesMax) {
      throw new ProtocolException(length + " bytes in a frame, at most " + bytesMax + " are read");
    }
    return (int) length;
  }
}
