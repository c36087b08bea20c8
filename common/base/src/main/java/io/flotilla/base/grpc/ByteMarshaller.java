package io.flotilla.base.grpc;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Passes bytes through gRPC: copied once on the way in, never on the way out. Any thread. */
final class ByteMarshaller implements MethodDescriptor.Marshaller<ByteString> {
  static final ByteMarshaller INSTANCE = new ByteMarshaller();

  /** A sentinel, compared by identity. Serialising it fails, which resets the stream. */
  static final ByteString RESET = ByteString.copyFrom(new byte[1]);

  private ByteMarshaller() {}

  @Override
  @SuppressWarnings("ReferenceEquality")
  public InputStream stream(ByteString value) {
    if (value == RESET) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("receiver does not read")
          .asRuntimeException();
    }
    return new Outgoing(value);
  }

  @Override
  public ByteString parse(InputStream stream) {
    try {
      if (!(stream instanceof KnownLength)) {
        // Compressed: gRPC learns the length, and enforces the limit, only while it is read.
        return ByteString.readFrom(stream);
      }
      byte[] bytes = new byte[stream.available()];
      int length = stream.readNBytes(bytes, 0, bytes.length);
      return UnsafeByteOperations.unsafeWrap(bytes, 0, length);
    } catch (IOException e) {
      throw Status.INTERNAL.withDescription("unreadable message").withCause(e).asRuntimeException();
    }
  }

  /** Avoids the defensive copy that a ByteString makes for an OutputStream. gRPC only reads. */
  private static final class Uncopied extends ByteOutput {
    private final OutputStream target;

    Uncopied(OutputStream target) {
      this.target = target;
    }

    @Override
    public void write(byte value) throws IOException {
      target.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      target.write(bytes, offset, length);
    }

    @Override
    public void writeLazy(byte[] bytes, int offset, int length) throws IOException {
      target.write(bytes, offset, length);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      byte[] copy = new byte[bytes.remaining()];
      bytes.get(copy);
      target.write(copy);
    }

    @Override
    public void writeLazy(ByteBuffer bytes) throws IOException {
      write(bytes);
    }
  }

  /** Hands its bytes straight to the frame writer instead of letting it read them in pieces. */
  private static final class Outgoing extends InputStream implements KnownLength, Drainable {
    private ByteString rest;

    Outgoing(ByteString bytes) {
      this.rest = bytes;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int drained = rest.size();
      UnsafeByteOperations.unsafeWriteTo(rest, new Uncopied(target));
      rest = ByteString.EMPTY;
      return drained;
    }

    @Override
    public int available() {
      return rest.size();
    }

    @Override
    public int read() {
      if (rest.isEmpty()) {
        return -1;
      }
      int next = rest.byteAt(0) & 0xff;
      rest = rest.substring(1);
      return next;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      if (rest.isEmpty()) {
        return length == 0 ? 0 : -1;
      }
      int count = Math.min(length, rest.size());
      rest.substring(0, count).asReadOnlyByteBuffer().get(target, offset, count);
      rest = rest.substring(count);
      return count;
    }
  }
}
