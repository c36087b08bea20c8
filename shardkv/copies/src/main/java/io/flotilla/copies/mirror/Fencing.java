package io.flotilla.copies.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.internal.v1.StandbyState.Predecessor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Demotes the clusters that a primary has replaced. Those that do not answer keep their records.
 */
record Fencing(Site primary, PredecessorFinder others, MirrorListener listener) {
  /** Refuses if the named cluster answers, and may still take writes afterwards. */
  void run() {
    Map<String, List<String>> open = new TreeMap<>();
    for (Predecessor each : primary.promotion().map(Predecessors::of).orElse(List.of())) {
      if (each.getUnfenced()
          || each.getCluster().equals(primary.promotion().orElseThrow().getPrimary())) {
        open.put(each.getCluster(), each.getEndpointsList());
      }
    }
    SiteRegistry.predecessorsOf(primary.link())
        .forEach(record -> open.put(record.getCluster(), record.getEndpointsList()));
    try {
      others
          .named()
          .flatMap(this::lookAtNamed)
          .ifPresent(named -> {
            open.remove(named.name());
            fence(named);
          });
    } catch (StandbyRefusal refusal) {
      throw new StandbyRefusal(
          "this cluster takes writes, but the one at --from is not demoted: %s",
          String.valueOf(refusal.getMessage()));
    } finally {
      open.forEach(this::fenceOrWarn);
    }
  }

  private Optional<Site> lookAtNamed(FlotillaClient client) {
    try {
      return Optional.of(new ClusterConnection(client, primary.link().seams(), "").look());
    } catch (FlotillaException failure) {
      if (!failure.isTransient()) {
        throw new StandbyRefusal("%s", String.valueOf(failure.getMessage()));
      }
      listener.warn(
          "the cluster at --from does not respond, and may take writes ("
              + failure.getMessage()
              + ")");
      return Optional.empty();
    }
  }

  private void fenceOrWarn(String name, List<String> endpoints) {
    try {
      fence(others.at(primary.link().seams(), name, endpoints));
    } catch (RuntimeException failure) {
      listener.warn(
          "the old primary is not demoted ("
              + name
              + ": "
              + failure.getMessage()
              + "); keep the mirror running, which demotes it when it responds, or run ctl"
              + " promote with --from when it is back");
    }
  }

  private void fence(Site old) {
    demote(old, true);
    if (SiteRegistry.predecessorsOf(primary.link()).stream()
        .anyMatch(record -> record.getCluster().equals(old.name()))) {
      SiteRegistry.forget(primary.link(), old.name());
    }
    if (old.role() != ClusterRole.STANDBY) {
      SiteRegistry.noteDemoted(primary.link(), old);
    }
    listener.tell("the old primary " + old.name() + " takes no writes");
    boolean mayLackWrites =
        primary.promotion().filter(state -> !state.getPrimaryFenced()).isPresent();
    if (old.role() == ClusterRole.PRIMARY || (old.role() == ClusterRole.DEMOTED && mayLackWrites)) {
      listener.tell(
          "it still has any writes that were not copied; flotilla mirror --lost-writes FILE saves them");
    }
  }

  private void demote(Site old, boolean isFirst) {
    if (old.standing().isWhole()
        && (old.role() == ClusterRole.STANDBY
            || old.lineage().getSuccessor().equals(primary.name()))) {
      return;
    }
    // SAFETY only-predecessors-are-fenced: another cluster may have the newer data
    if (!primary.succeeds(old)) {
      throw primary.lineage().getPredecessorsList().contains(old.name())
          ? new StandbyRefusal("it has been promoted no earlier than this cluster")
          : new StandbyRefusal("this cluster has not taken over from %s", old.name());
    }
    try {
      Demotion.inFavourOf(primary, old, old.nextWriter(false));
    } catch (FlotillaException failure) {
      // A mirror may be doing the same. Or the disks went back, and an application has our session.
      if (failure.code() != Code.RESERVED && !(isFirst && failure.code() == Code.UNKNOWN_OUTCOME)) {
        throw failure;
      }
      demote(old.again(), false);
    }
  }
}
