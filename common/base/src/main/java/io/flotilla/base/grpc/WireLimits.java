package io.flotilla.base.grpc;

import io.flotilla.base.check.Check;
import java.util.concurrent.TimeUnit;

/**
 * The limits of the frames between nodes.
 *
 * @param frameBytesMax largest frame received or sent
 * @param queueBytesMax bytes queued for one peer; further frames are refused
 * @param peersMax open links; at the limit, links that are down are evicted
 * @param backoffNanosMin first backoff after a failed connection
 * @param backoffNanosMax largest backoff; it doubles with each failure
 */
public record WireLimits(
    int frameBytesMax,
    long queueBytesMax,
    int peersMax,
    long backoffNanosMin,
    long backoffNanosMax) {
  /** Allows a frame of 4 MiB with its headers, and a second of traffic in the queue. */
  public static final WireLimits DEFAULT =
      new WireLimits(
          (4 << 20) + (256 << 10),
          64 << 20,
          1_024,
          TimeUnit.MILLISECONDS.toNanos(50),
          TimeUnit.SECONDS.toNanos(1));

  public WireLimits {
    Check.that(frameBytesMax > 0 && queueBytesMax >= frameBytesMax, "a queue holds one frame");
    Check.that(peersMax > 0, "peers %d", peersMax);
    Check.that(backoffNanosMin > 0 && backoffNanosMax >= backoffNanosMin, "backoff");
  }

  /** These limits with a queue of at most {@code bytes}. */
  public WireLimits queuing(long bytes) {
    long queue = Math.min(bytes, queueBytesMax);
    return new WireLimits(frameBytesMax, queue, peersMax, backoffNanosMin, backoffNanosMax);
  }
}
