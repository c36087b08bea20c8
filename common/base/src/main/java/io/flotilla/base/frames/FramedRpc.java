package io.flotilla.base.frames;

import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.ForwardingRpc;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.tls.Authorization;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Opens the streams of some methods as frames where that works, and leaves all else to gRPC. Such
 * streams must be opened and used on the loop.
 */
public final class FramedRpc implements ForwardingRpc {
  /** For so long after a fallback, further streams to that address use gRPC at once. */
  private static final long FALLBACK_NANOS = 60_000_000_000L;

  /**
   * For so long after a refusal, further streams get the same one. Each would cost a connection,
   * and a port limits the connections of an address that fail to log in.
   */
  private static final long REFUSAL_NANOS = 250_000_000;

  /** What an address has done recently: it has refused a stream, or else it needed gRPC. */
  private record Lesson(Optional<RpcFailure> refusal, String header, long untilNanos) {
    boolean appliesTo(String other) {
      return refusal.isEmpty() || header.equals(other);
    }
  }

  final Rpc grpc;
  final ByteStream.Dialer dialer;
  final EventLoop loop;
  final FrameLimits limits;
  private final Predicate<String> isFramed;
  private final Authorization authorization;
  private final TreeMap<String, Lesson> lessons = new TreeMap<>();
  private final TreeMap<String, Long> carryingUntilNanos = new TreeMap<>();

  /**
   * @param isFramed says which methods may use frames
   * @param authorization the login that {@code grpc} uses
   */
  public FramedRpc(
      Rpc grpc,
      ByteStream.Dialer dialer,
      EventLoop loop,
      FrameLimits limits,
      Predicate<String> isFramed,
      Authorization authorization) {
    this.grpc = grpc;
    this.dialer = dialer;
    this.loop = loop;
    this.limits = limits;
    this.isFramed = isFramed;
    this.authorization = authorization;
  }

  @Override
  public Rpc inner() {
    return grpc;
  }

  @Override
  public RpcStream open(String address, String method, RpcStream.Listener listener) {
    if (!isFramed.test(method)) {
      return grpc.open(address, method, listener);
    }
    long now = loop.nanoTime();
    lessons.values().removeIf(lesson -> now - lesson.untilNanos() >= 0);
    String header = authorization.header();
    Opening opening =
        new Opening(this, address, method, header, authorization.guard(header, listener));
    Lesson lesson = lessons.get(address);
    if (lesson == null || !lesson.appliesTo(header)) {
      opening.dial(Frame.of(Frame.Kind.OPEN, method, header));
    } else {
      lesson.refusal().ifPresentOrElse(opening::refuse, opening::fallBack);
    }
    return opening;
  }

  @Override
  public boolean isCarrying(String address) {
    long now = loop.nanoTime();
    return carryingUntilNanos.getOrDefault(address, now) - now > 0 || grpc.isCarrying(address);
  }

  /** A message of a framed stream is arriving slowly. */
  void carries(String address, long patienceNanos) {
    long now = loop.nanoTime();
    carryingUntilNanos.values().removeIf(until -> now - until >= 0);
    carryingUntilNanos.put(address, now + patienceNanos);
  }

  /** A stream has become ready over gRPC. */
  void fellBack(String address) {
    lessons.putIfAbsent(
        address, new Lesson(Optional.empty(), "", loop.nanoTime() + FALLBACK_NANOS));
  }

  /** The node may be restarting, and its next release may speak frames. */
  void unreachable(String address) {
    lessons.remove(address);
  }

  /** A node has ended a framed stream for a reason that a new one would meet again. */
  void refused(String address, String header, RpcFailure reason) {
    lessons.put(address, new Lesson(Optional.of(reason), header, loop.nanoTime() + REFUSAL_NANOS));
  }
}
