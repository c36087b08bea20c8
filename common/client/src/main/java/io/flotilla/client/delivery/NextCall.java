package io.flotilla.client.delivery;

import io.flotilla.base.runtime.BriefLock;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** One call of {@link Watch#next}: what its future and the stages of that share. Any thread. */
final class NextCall {
  final NextFuture<List<KeyChange>> future;
  private final ChangeBuffer buffer;

  /** A wait ends either before an offer, and takes nothing, or after it, with the changes. */
  private final BriefLock offers = new BriefLock();

  private volatile Optional<LentChanges> lent = Optional.empty();

  NextCall(EventLoop loop, ChangeBuffer buffer) {
    this.buffer = buffer;
    this.future = new NextFuture<>(loop, this);
  }

  boolean isOpen() {
    return future.isOpen();
  }

  /** Somebody has begun to await the future. */
  void awaited() {
    if (isOpen()) {
      buffer.enlist(this);
    }
  }

  /** The application has looked at {@code asked}. If that has the changes, they count as read. */
  void seen(NextFuture<?> asked) {
    if (asked == future && !isOpen()) {
      lent.ifPresent(LentChanges::read);
    }
  }

  /** Completes the future if it is wanted and there are changes, or if the watch has failed. */
  void offer(BooleanSupplier isWanted) {
    if (isOpen() && buffer.hasNews()) {
      offers.run(() -> isOpen() && complete(isWanted));
    }
  }

  boolean betweenOffers(BooleanSupplier step) {
    return offers.run(step);
  }

  private boolean complete(BooleanSupplier isWanted) {
    if (buffer.failure().isPresent()) {
      return future.completeExceptionally(buffer.failure().get());
    }
    // Only a stage of another future may have been abandoned without a trace.
    boolean isOpenly = future.isAwaitedOpenly();
    lent = buffer.lend(isWanted);
    try {
      return lent.isPresent() && future.complete(isOpenly ? lent.get().read() : lent.get());
    } catch (Error error) {
      buffer.interrupted(error);
      throw error;
    }
  }
}
