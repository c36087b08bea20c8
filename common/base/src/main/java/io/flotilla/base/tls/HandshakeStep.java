package io.flotilla.base.tls;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** Takes a handshake as far as the received records allow. Read the results after it has run. */
final class HandshakeStep {
  private static final int HEADER_BYTES = 5;
  private static final int FIRST_RECORD_TYPE = 20;
  private static final int LAST_RECORD_TYPE = 23;

  private final SSLEngine engine;
  private final ByteString input;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private int consumed;
  private boolean isFinished;
  private Optional<Throwable> failure = Optional.empty();

  /** {@code input} starts with a whole record. */
  HandshakeStep(SSLEngine engine, ByteString input) {
    this.engine = engine;
    this.input = input;
  }

  static boolean mayBeTls(ByteString bytes) {
    return bytes.isEmpty()
        || (bytes.byteAt(0) >= FIRST_RECORD_TYPE && bytes.byteAt(0) <= LAST_RECORD_TYPE);
  }

  static boolean hasRecord(ByteString bytes) {
    return bytes.size() >= HEADER_BYTES && bytes.size() >= recordBytes(bytes);
  }

  void run() {
    try {
      ByteBuffer buffer = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      HandshakeStatus next = HandshakeStatus.NEED_UNWRAP;
      while (!isFinished
          && (next != HandshakeStatus.NEED_UNWRAP || hasRecord(input.substring(consumed)))) {
        next =
            switch (next) {
              case NEED_TASK -> runTask();
              case NEED_WRAP -> write(buffer.clear());
              default -> read(buffer.clear());
            };
        isFinished = next == HandshakeStatus.FINISHED || next == HandshakeStatus.NOT_HANDSHAKING;
      }
    } catch (SSLException | RuntimeException refused) {
      failure = Optional.of(refused);
    }
  }

  int consumed() {
    return consumed;
  }

  /** The records to send; after a failure, its alert. */
  byte[] output() {
    return output.toByteArray();
  }

  boolean isFinished() {
    return isFinished;
  }

  Optional<Throwable> failure() {
    return failure;
  }

  /** The native engine continues after a task only when it is asked to write. */
  private HandshakeStatus runTask() {
    Optional.ofNullable(engine.getDelegatedTask()).ifPresent(Runnable::run);
    return HandshakeStatus.NEED_WRAP;
  }

  private HandshakeStatus write(ByteBuffer buffer) throws SSLException {
    SSLEngineResult result = engine.wrap(ByteBuffer.allocate(0), buffer);
    output.write(buffer.array(), buffer.arrayOffset(), buffer.position());
    return statusAfter(result, result.bytesProduced() > 0);
  }

  /** One record at a time, so that the application's first data stays unread. */
  private HandshakeStatus read(ByteBuffer buffer) throws SSLException {
    ByteString rest = input.substring(consumed);
    SSLEngineResult result =
        engine.unwrap(ByteBuffer.wrap(rest.substring(0, recordBytes(rest)).toByteArray()), buffer);
    consumed += result.bytesConsumed();
    HandshakeStatus next = statusAfter(result, false);
    if (result.bytesProduced() > 0
        || (result.bytesConsumed() == 0 && next == HandshakeStatus.NEED_UNWRAP)) {
      throw new SSLException("an unexpected TLS record");
    }
    // The native engine notices the end of the handshake only in its next call.
    return next == HandshakeStatus.NEED_UNWRAP ? HandshakeStatus.NEED_WRAP : next;
  }

  private static HandshakeStatus statusAfter(SSLEngineResult result, boolean hasWritten)
      throws SSLException {
    if (result.getStatus() == SSLEngineResult.Status.OK
        || (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW && hasWritten)) {
      return result.getHandshakeStatus();
    }
    throw new SSLException("the handshake ended early: " + result.getStatus());
  }

  private static int recordBytes(ByteString bytes) {
    return HEADER_BYTES + bytes.substring(3, HEADER_BYTES).asReadOnlyByteBuffer().getChar();
  }
}
