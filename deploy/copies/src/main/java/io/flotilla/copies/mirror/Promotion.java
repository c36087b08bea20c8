package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.reserve.VersionFloor;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.CopySeams;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.internal.v1.StandbyState.Predecessor;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.UserList;
import java.time.Instant;
import java.util.Optional;

/**
 * Opens a cluster to all writers: a standby at the last cut that a mirror has recorded, or a
 * demoted cluster as it is. A standby needs neither its primary nor the mirror for that. It can be
 * repeated after any step.
 *
 * @param force also promotes a standby whose keys are no moment of the primary, and a demoted
 *     cluster whose successor does not answer
 * @param detach makes the standby a cluster of its own, which replaces no other
 */
public record Promotion(
    FlotillaClient client,
    OtherClusters others,
    CopySeams seams,
    boolean force,
    boolean detach,
    MirrorListener listener) {
  /**
   * The moment of the primary that a promoted standby began with.
   *
   * @param token the primary's positions at that moment
   */
  public record Reached(Instant time, WatchToken token) {}

  /** The answer is empty for a demoted cluster, and for a standby that was at no moment. */
  public Optional<Reached> run() {
    Site site = new Link(client, seams, "").look();
    if (site.role() == Role.DEMOTED) {
      reopen(site);
      return Optional.empty();
    }
    if (site.role() == Role.PRIMARY
        && site.promotion().isEmpty()
        && site.lineage().getPredecessorsCount() > 0) {
      // It has given up its successor by force.
      new Fencing(site, others, listener).run();
      return Optional.empty();
    }
    promote(site);
    return conclude(site.again());
  }

  /** Only undoes a demotion. An operator may come late, when the cluster has become a standby. */
  public void runIfDemoted() {
    Site site = new Link(client, seams, "").look();
    if (site.role() == Role.DEMOTED) {
      reopen(site);
    } else if (site.role() != Role.PRIMARY) {
      throw new StandbyRefusal("the cluster is %s, and not demoted", site.role().words);
    }
  }

  private void promote(Site site) {
    if (site.role() == Role.PROMOTING) {
      finish(site, true);
    } else if (site.promotion().isEmpty() || site.role() == Role.RESTORING) {
      // A refusal comes before the reservation, so that it leaves the mirror running.
      check(site);
      Standby standby = Standby.take(site, site.nextWriter(true).pastQuota());
      if (standby.site.role() == Role.STANDBY) {
        promote(standby, site.standing().isWhole());
      } else {
        promote(standby.site);
      }
    }
  }

  private void promote(Standby standby, boolean isWhole) {
    check(standby.site);
    boolean isMoment = finishInterval(standby) && isWhole;
    StandbyState state = standby.state();
    StandbyState.Builder last = state.toBuilder().clearStaged();
    if (detach) {
      last.clearEarlier()
          .setLineage(
              Standby.lineageOf(state).toBuilder().clearPredecessors().build().toByteString());
    }
    if (!isMoment) {
      last.clearToken().clearCutMs();
    }
    standby.raise(floor(state, seams));
    open(standby, last.build(), listener);
  }

  private void check(Site site) {
    if (site.role() != Role.STANDBY) {
      throw new StandbyRefusal("this cluster is not a standby");
    }
    if (detach && !site.lineage().getSuccessor().isEmpty()) {
      throw new StandbyRefusal(
          "this standby has been the primary, so applications would return to it; detach a new standby instead");
    }
    if (force) {
      return;
    }
    StandbyState state = site.state().orElse(StandbyState.getDefaultInstance());
    // SAFETY no-promotion-during-a-copy: the keys are no moment of the primary
    if (state.getPhase() == StandbyState.Phase.COPYING) {
      throw new StandbyRefusal(
          "the standby is in the middle of a full copy, so its keys are no moment of the primary;"
              + " wait for the mirror, restore a backup, or give --force to keep what it has");
    }
    if (!site.standing().isWhole()) {
      throw new StandbyRefusal(
          "the standby has lost shards of its own; give --force to keep what it has");
    }
  }

  /** Only force gets past a staged interval that the standby has lost. */
  private boolean finishInterval(Standby standby) {
    try {
      if (standby.state().getStaged() > 0) {
        standby.recover();
      }
      return true;
    } catch (StandbyRefusal lost) {
      if (!force) {
        throw lost;
      }
      return false;
    }
  }

  /** Records the promotion of a standby whose keys and versions are final, and releases it. */
  static void open(Standby standby, StandbyState last, MirrorListener listener) {
    Link link = standby.site.link();
    StandbyState.Builder promoted =
        last.toBuilder().setPhase(StandbyState.Phase.PROMOTED).clearUsers().clearSharedUsers();
    UserList users = Standby.parse(UserList.parser(), last.getUsers());
    promoted.addAllSharedUsers(
        SharedUsers.adopt(
            link.client(), link.seams(), last.getSharedUsersList(), users, listener::warn));
    try (Watch watch = link.await(link.client().watch(WatchSpec.prefix(ByteString.EMPTY)))) {
      promoted.setStart(watch.token().toString());
    }
    standby.record(promoted.build());
    noteUnfenced(link, last);
    link.await(withLineage(standby.site, standby.writer, last).release(0));
  }

  /** Ends a promotion that is recorded. Release 0.4.0 records no start, and sets its floor last. */
  static void finish(Site site, boolean isBrief) {
    StandbyState state = site.promotion().orElseThrow();
    long floor = state.getStart().isEmpty() ? floor(state, site.link().seams()) : 0;
    noteUnfenced(site.link(), state);
    site.link().await(withLineage(site, site.nextWriter(isBrief), state).releaseRest(floor));
  }

  /** The notes come before the first write, so that no kill hides a second primary. */
  private static void noteUnfenced(Link promoted, StandbyState state) {
    Predecessors.of(state).stream()
        .filter(Predecessor::getUnfenced)
        .forEach(
            old -> SiteNotes.notePredecessor(promoted, old.getCluster(), old.getEndpointsList()));
  }

  private static ReservedWriter withLineage(Site site, ReservedWriter writer, StandbyState state) {
    return site.hasRoles() ? writer.with(Standby.lineageOf(state)) : writer;
  }

  static long floor(StandbyState state, CopySeams seams) {
    return VersionFloor.above(
        state.getHighestVersion(), state.getHighestEpoch(), seams.now().toEpochMilli());
  }

  private Optional<Reached> conclude(Site promoted) {
    StandbyState state = promoted.state().orElseThrow();
    if (state.getToken().isEmpty()) {
      listener.warn("the cluster is promoted, but its keys are no moment of the primary");
    }
    if (Predecessors.of(state).isEmpty()) {
      leave(promoted, state);
    } else {
      new Fencing(promoted, others, listener).run();
    }
    return Optional.of(state.getToken())
        .filter(token -> !token.isEmpty())
        .map(token -> new Reached(Instant.ofEpochMilli(state.getCutMs()), WatchToken.parse(token)));
  }

  /** Removes the note that the primary has of a detached standby. */
  private void leave(Site detached, StandbyState state) {
    try {
      SiteNotes.forget(
          others.find(seams, state.getPrimary(), state.getPrimaryEndpointsList()).link(),
          detached.name());
    } catch (RuntimeException failure) {
      listener.warn(
          "the primary may still list this cluster as its standby ("
              + failure.getMessage()
              + "); run 'ctl sites forget "
              + detached.name()
              + "' there");
    }
  }

  private void reopen(Site demoted) {
    if (demoted.lineage().getSuccessor().isEmpty()) {
      listener.warn(
          "the demotion named no successor, so no standby is asked; if one has been promoted, run ctl promote there again");
      Demotion.undo(demoted, Optional.empty());
    } else {
      successorOf(demoted)
          .ifPresentOrElse(
              successor -> Demotion.undo(demoted, Optional.of(successor)),
              () -> Demotion.overrule(demoted));
    }
    listener.tell("the cluster takes writes again");
  }

  /** Empty if it does not answer, and force gives it up. */
  private Optional<Site> successorOf(Site demoted) {
    Lineage lineage = demoted.lineage();
    try {
      return Optional.of(
          others.find(seams, lineage.getSuccessor(), lineage.getSuccessorEndpointsList()));
    } catch (RuntimeException silence) {
      // SAFETY silent-successors-need-force: it may have been promoted, and take writes
      if (!force) {
        throw new StandbyRefusal(
            "the successor %s may have been promoted, and cannot be asked (%s); give --from with its address and login, or --force if it is lost",
            lineage.getSuccessor(), String.valueOf(silence.getMessage()));
      }
      return Optional.empty();
    }
  }
}
