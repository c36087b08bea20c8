package io.flotilla.spring;

import io.flotilla.embedded.FlotillaNode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Makes the application unready while its node is, and broken once that has failed. Otherwise the
 * application's own events decide.
 *
 * <p>Listeners believe the latest event, and Boot announces readiness after the start, whatever the
 * node says. So a thread publishes an event whenever the latest one differs from the getter. A
 * listener could not do that: its event would overtake the one that it corrects.
 */
final class NodeAvailability extends ApplicationAvailabilityBean implements AutoCloseable {
  private static final long POLL_MILLIS = 100;

  private final FlotillaNode node;
  private final ApplicationEventPublisher events;
  private final CompletableFuture<String> failure;
  private final Map<Class<?>, Heard> latest = new ConcurrentHashMap<>();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(NodeAvailability::daemon);

  private record Heard(AvailabilityState state, long atNanos) {}

  NodeAvailability(FlotillaNode node, ApplicationEventPublisher events) {
    this.node = node;
    this.events = events;
    this.failure = node.failure();
    var _ = thread.scheduleWithFixedDelay(this::announce, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> type) {
    if (type.equals(LivenessState.class) && failure.isDone()) {
      return new AvailabilityChangeEvent<>(node, type.cast(LivenessState.BROKEN));
    }
    if (type.equals(ReadinessState.class) && node.notReady().isPresent()) {
      return new AvailabilityChangeEvent<>(node, type.cast(ReadinessState.REFUSING_TRAFFIC));
    }
    return super.getLastChangeEvent(type);
  }

  @Override
  public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
    latest.put(event.getState().getClass(), new Heard(event.getState(), System.nanoTime()));
    if (!node.equals(event.getSource())) {
      super.onApplicationEvent(event);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  private void announce() {
    try {
      correct(LivenessState.class);
      correct(ReadinessState.class);
    } catch (RuntimeException | OutOfMemoryError ofListener) {
      LogFactory.getLog(NodeAvailability.class).warn("cannot publish the availability", ofListener);
    }
  }

  /** It leaves the other listeners time to hear the latest event first. */
  private void correct(Class<? extends AvailabilityState> type) {
    Heard heard = latest.get(type);
    AvailabilityState state = getState(type);
    if (heard != null
        && state != null
        && !state.equals(heard.state())
        && System.nanoTime() - heard.atNanos() > TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS)) {
      AvailabilityChangeEvent.publish(events, node, state);
    }
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "flotilla-availability");
    thread.setDaemon(true);
    return thread;
  }
}
