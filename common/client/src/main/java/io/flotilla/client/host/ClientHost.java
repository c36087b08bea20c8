package io.flotilla.client.host;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The threads and the network from which a client can be made, and made again after an error. */
public interface ClientHost {
  /** The name under which a client logs. */
  String LOGGER = "io.flotilla.client.FlotillaClient";

  /**
   * A loop with its connections.
   *
   * @param close ends both, and may block
   */
  record Transport(ClientSeams seams, Runnable close) {}

  /**
   * Makes a transport that shares no state with an earlier one.
   *
   * @param onError gets the errors of the transport itself, on any thread
   */
  Transport open(Consumer<Throwable> onError);

  /**
   * Runs {@code step} at each tick until it returns false, apart from all transports. A step that
   * throws runs again at the next tick.
   */
  void repeat(long tickNanos, BooleanSupplier step);

  /** Runs the next step without waiting for its tick. It allocates nothing. Any thread. */
  void wake();

  /** Runs a task that may block, apart from the steps and all transports. */
  void execute(Runnable task);

  /** Lets the calling thread wait for {@code event}, for at most {@code nanos}. */
  void await(CompletableFuture<?> event, long nanos);

  /** Reports the error for which the client has given up a transport. It may block. */
  void report(Throwable error);
}
