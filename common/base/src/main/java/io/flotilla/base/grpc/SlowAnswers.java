package io.flotilla.base.grpc;

import io.flotilla.base.rpc.SlowTransferDetector;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The addresses from which a gRPC message is arriving slowly. Any thread. */
final class SlowAnswers {
  /** This is less than a server waits for the answer to its ping. */
  private static final long SIGN_NANOS = 4_000_000_000L;

  private final Map<String, Long> untilNanos = new ConcurrentHashMap<>();
  private final Map<String, Long> signedNanos = new ConcurrentHashMap<>();
  private final Consumer<String> sendSign;

  /**
   * @param sendSign sends any call to an address. The server's ping waits behind the slow message,
   *     so without a sign of life it would close the connection
   */
  SlowAnswers(Consumer<String> sendSign) {
    this.sendSign = sendSign;
  }

  /** Follows the answers of one call. */
  SlowTransferDetector from(String address) {
    return new SlowTransferDetector(patienceNanos -> note(address, patienceNanos));
  }

  boolean isArriving(String address) {
    long now = System.nanoTime();
    return untilNanos.getOrDefault(address, now) - now > 0;
  }

  private void note(String address, long patienceNanos) {
    long now = System.nanoTime();
    untilNanos.values().removeIf(until -> now - until >= 0);
    untilNanos.put(address, now + patienceNanos);
    signedNanos.values().removeIf(signed -> now - signed >= SIGN_NANOS);
    if (signedNanos.putIfAbsent(address, now) == null) {
      sendSign.accept(address);
    }
  }
}
