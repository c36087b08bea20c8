package io.flotilla.client.call;

import io.flotilla.v1.Lineage;
import io.flotilla.v1.Operation;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What happens to the calls while the client changes from one cluster to another, such as a
 * promoted standby. Owned by the loop.
 *
 * <p>The next cluster may have a write's effect, but not its operation id, so it would apply a
 * retry a second time. Only a call that certainly had no effect is therefore sent there. New calls
 * wait until the next cluster is known.
 */
final class Failover {
  private final Calls calls;
  private Optional<Consumer<Lineage>> onSuccessor = Optional.empty();
  private String causeOfPause = "";
  private boolean readsCopies;

  Failover(Calls calls) {
    this.calls = calls;
  }

  void readCopies(boolean areAccepted) {
    readsCopies = areAccepted;
  }

  /** Tells the nodes which old data the user accepts: that of any copy, a standby's, or none. */
  void mark(PendingCall call) {
    if (readsCopies && !call.isMutation) {
      call.request.setOfCopy(true);
    } else if (onSuccessor.isPresent() && readsKeys(call.request)) {
      call.request.setNeedsPrimary(true);
    }
  }

  /** The look of no key that precedes a view passes, because a view names its moment. */
  private static boolean readsKeys(Operation.Builder request) {
    return switch (request.getRequestCase()) {
      case GET, SCAN, RANGES, PREPARE, DECIDE -> true;
      case LOOK -> request.getLook().hasPart();
      default -> false;
    };
  }

  void onSuccessor(Consumer<Lineage> listener) {
    onSuccessor = Optional.of(listener);
  }

  /**
   * Restarts a call that was refused because the cluster has a successor. Returns false, and does
   * nothing, if this client is not configured to follow a successor.
   */
  boolean follows(PendingCall call, Lineage lineage) {
    onSuccessor.ifPresent(listener -> {
      listener.accept(lineage);
      startAnew(call);
    });
    return onSuccessor.isPresent();
  }

  void pause(String cause) {
    causeOfPause = cause;
  }

  void unpause() {
    causeOfPause = "";
  }

  boolean isPaused() {
    return !causeOfPause.isEmpty();
  }

  String causeOfPause() {
    return causeOfPause;
  }

  /** Whether {@code call} must wait for the next cluster. */
  boolean holds(PendingCall call) {
    return isPaused() && call.waitsForSuccessor();
  }

  /** Fails the writes that may have taken effect, and restarts all other calls. */
  void leaveCluster(String reason) {
    for (PendingCall call : calls.pending()) {
      if (call.isDone()) {
        continue;
      }
      // SAFETY open-writes-stay-behind: the next cluster may have their effect, but not their ids
      if (call.mayHaveHappened()) {
        calls.fail(call, call.failure(reason));
      }
    }
    calls.pending().forEach(this::startAnew);
  }

  /** Replaces a call by a copy, so that no earlier attempt or timer reaches it. */
  private void startAnew(PendingCall call) {
    if (!call.isDone()) {
      calls.finish(call);
      if (!call.completion.restartsWhole()) {
        calls.submit(call.anew());
      }
    }
  }
}
