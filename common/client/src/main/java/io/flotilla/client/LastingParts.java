package io.flotilla.client;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.coordination.Tasks;
import io.flotilla.client.handoff.LastingLoop;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * What all variants of one client share, and what outlives a restart: the objects that an
 * application holds, and the way to the current {@link ClientCore}. Any thread.
 */
final class LastingParts {
  final LastingLoop loop;
  final Tasks coordination;
  final AdminClient admin;
  final ReplicaClient replicas;
  final List<ClusterListener> listeners = new CopyOnWriteArrayList<>();
  final List<Consumer<String>> warningListeners = new CopyOnWriteArrayList<>();

  /** Where the last core was; empty until one has chosen a cluster. */
  volatile Optional<Whereabouts> whereabouts = Optional.empty();

  private final AtomicReference<ClientCore> core = new AtomicReference<>();
  private final Runnable awaitEnd;
  private volatile boolean isClosed;

  /**
   * @param awaitEnd runs after each close
   */
  LastingParts(EventLoop first, ClientConfig config, Runnable awaitEnd) {
    this.awaitEnd = awaitEnd;
    long deadlineNanos = config.deadline().toNanos();
    this.loop = new LastingLoop(first);
    this.coordination = new Tasks(loop, () -> core().isConnected());
    this.admin = new AdminClient(() -> core().maintenance, deadlineNanos);
    this.replicas = new ReplicaClient(() -> core().maintenance, deadlineNanos);
  }

  ClientCore core() {
    return Objects.requireNonNull(core.get());
  }

  /** Gives all later calls to {@code next}. */
  void use(ClientCore next) {
    if (core.getAndSet(next) != next && isClosed) {
      next.close();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    isClosed = true;
    core().close();
    awaitEnd.run();
  }
}
