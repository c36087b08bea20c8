package io.flotilla.deploy.bootstrap;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.bootstrap.BootstrapFailure.Kind;
import io.flotilla.v1.PlacedNode;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.SetPlacementRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Turns placement on in a new cluster and waits until every shard has an owner. One thread. */
public final class FirstGroups {
  private static final long POLL_MILLIS = 100;

  /** Data nodes that already run register within this time. */
  private static final long DATA_NODES_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final AdminClient admin;
  private final Duration timeout;

  public FirstGroups(AdminClient admin, Duration timeout) {
    this.admin = admin;
    this.timeout = timeout;
  }

  /** Returns the warnings for the operator. Changes nothing in a cluster that has had a group. */
  public List<String> create(int replicas) {
    try {
      Waits.answer(
          admin.setPlacement(
              SetPlacementRequest.newBuilder()
                  .setEnabled(true)
                  .setInitial(true)
                  .setReplicas(replicas)
                  .build()));
      return awaitOwners();
    } catch (FlotillaException failure) {
      if (failure.code() == FlotillaException.Code.INVALID_ARGUMENT) {
        return List.of("placement is off: " + Reasons.of(failure));
      }
      throw unfinished(Reasons.of(failure));
    }
  }

  /**
   * Sets the leader zones, and returns the warnings for the operator.
   *
   * @param isLastStep false if {@link #create} follows, which warns of zones without a node too
   */
  public List<String> setLeaderZones(List<String> zones, boolean isLastStep) {
    long startNanos = System.nanoTime();
    try {
      List<String> absent = Waits.answer(admin.setLeaderZones(zones)).getWarningsList();
      while (isLastStep && !absent.isEmpty() && System.nanoTime() - startNanos < DATA_NODES_NANOS) {
        Waits.pause(POLL_MILLIS);
        absent = Waits.answer(admin.setLeaderZones(zones)).getWarningsList();
      }
      return isLastStep ? absent : List.of();
    } catch (FlotillaException failure) {
      if (failure.code() == FlotillaException.Code.INVALID_ARGUMENT) {
        return List.of("the leader zones are not set: " + Reasons.of(failure));
      }
      throw unfinished(Reasons.of(failure));
    }
  }

  private List<String> awaitOwners() {
    long startNanos = System.nanoTime();
    while (true) {
      boolean isServing =
          Waits.answer(admin.query(-1)).shards().stream().allMatch(shard -> shard.owner() != 0);
      PlacementResponse placement = Waits.answer(admin.placement());
      long waitedNanos = System.nanoTime() - startNanos;
      boolean hasDataNodes = placement.getNodesList().stream().anyMatch(PlacedNode::getHoldsData);
      if (isServing
          || !placement.getEnabled()
          || (!hasDataNodes && waitedNanos > DATA_NODES_NANOS)) {
        return placement.getWarningsList();
      }
      if (placement.getPausedByCount() > 0) {
        return List.of(
            "no group was created, because placement.auto is false on node "
                + placement.getPausedBy(0)
                + "; run 'ctl join'");
      }
      if (waitedNanos > timeout.toNanos()) {
        throw unfinished(String.join("; ", placement.getWaitingList()));
      }
      Waits.pause(POLL_MILLIS);
    }
  }

  private static BootstrapFailure unfinished(String cause) {
    return new BootstrapFailure(Kind.NOT_SERVING, "%s", cause);
  }
}
