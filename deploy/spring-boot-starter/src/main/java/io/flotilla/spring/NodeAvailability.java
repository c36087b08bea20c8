package io.flotilla.spring;

import io.flotilla.embedded.FlotillaNode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Makes the application unready while its node is, and broken once that has failed. Otherwise the
 * application's own events decide. Publishing events would not do, because the latest one wins: the
 * one that Boot sends after the start would hide an unready node.
 */
final class NodeAvailability extends ApplicationAvailabilityBean {
  private final FlotillaNode node;
  private final CompletableFuture<String> failure;

  NodeAvailability(FlotillaNode node) {
    this.node = node;
    this.failure = node.failure();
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
}
