package io.flotilla.base.grpc;

import io.flotilla.base.check.Check;
import io.flotilla.base.frames.FrameLimits;
import java.util.concurrent.TimeUnit;

/**
 * The limits of gRPC calls and streams, for both sides.
 *
 * @param messageBytesMax largest message received or sent
 * @param metadataBytesMax largest set of headers accepted
 * @param callsPerConnectionMax concurrent calls and streams on one connection
 * @param resetsMax streams a peer may reset within 30 s before its connection is closed. Every
 *     cancelled or timed-out call is a reset, so the default allows all calls of a connection to
 *     time out 30 times a second
 * @param handshakeNanos timeout of the HTTP/2 handshake
 * @param keepAliveNanos idle time before a keepalive ping; gRPC's minimum is 10 s
 * @param keepAliveTimeoutNanos timeout of that ping
 * @param idleNanos how long a connection without calls is kept
 * @param streamQueueBytesMax bytes a stream may queue for a receiver that does not read
 * @param deadlineNanosMax cap on the deadline of a call
 * @param addressesMax connections a client keeps; above it the least recently used is closed
 */
public record RpcLimits(
    int messageBytesMax,
    int metadataBytesMax,
    int callsPerConnectionMax,
    int resetsMax,
    long handshakeNanos,
    long keepAliveNanos,
    long keepAliveTimeoutNanos,
    long idleNanos,
    int streamQueueBytesMax,
    long deadlineNanosMax,
    int addressesMax) {
  /** Allows a frame of 4 MiB plus its envelope. */
  public static final RpcLimits DEFAULT =
      new RpcLimits(
          (4 << 20) + (64 << 10),
          16 << 10,
          1_024,
          1_000_000,
          TimeUnit.SECONDS.toNanos(10),
          TimeUnit.SECONDS.toNanos(10),
          TimeUnit.SECONDS.toNanos(5),
          TimeUnit.MINUTES.toNanos(10),
          16 << 20,
          TimeUnit.HOURS.toNanos(1),
          1_024);

  public RpcLimits {
    Check.that(messageBytesMax > 0 && metadataBytesMax > 0, "message bounds");
    Check.that(callsPerConnectionMax > 0 && resetsMax > 0 && addressesMax > 0, "counts");
    Check.that(handshakeNanos > 0 && keepAliveNanos > 0 && keepAliveTimeoutNanos > 0, "times");
    Check.that(idleNanos > 0 && deadlineNanosMax > 0, "times");
    Check.that(streamQueueBytesMax >= messageBytesMax, "a stream must hold one message");
  }

  String tooLarge() {
    return "the message exceeds the maximum size of " + messageBytesMax + " bytes";
  }

  /** The same limits for a stream of frames. */
  public FrameLimits ofFrames() {
    return new FrameLimits(
        messageBytesMax, streamQueueBytesMax, keepAliveNanos + keepAliveTimeoutNanos);
  }

  /** The same bounds with another largest message; a stream holds at least four of them. */
  public RpcLimits withMessageBytesMax(int bytes) {
    return new RpcLimits(
        bytes,
        metadataBytesMax,
        callsPerConnectionMax,
        resetsMax,
        handshakeNanos,
        keepAliveNanos,
        keepAliveTimeoutNanos,
        idleNanos,
        Math.max(streamQueueBytesMax, 4 * bytes),
        deadlineNanosMax,
        addressesMax);
  }
}
