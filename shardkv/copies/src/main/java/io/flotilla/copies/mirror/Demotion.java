package io.flotilla.copies.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.reserve.VersionFloor;
import io.flotilla.copies.CopySeams;
import io.flotilla.v1.Purpose;
import java.util.Optional;

/** Makes a primary refuse all writes. It can be repeated after any step. */
public final class Demotion {
  static final String UNDONE = "; the primary takes writes again";
  static final String NOT_UNDONE =
      "; if neither cluster takes writes, ctl promote --if-demoted opens the primary again";

  private Demotion() {}

  /** Demotes a cluster without naming a successor. A {@link Promotion} undoes that. */
  public static void run(FlotillaClient client, CopySeams seams) {
    Site site = new ClusterConnection(client, seams, "").look();
    demote(site, site.nextWriter(false));
  }

  /** Demotes {@code old}, and has it send its clients to {@code successor}. */
  static void inFavourOf(Site successor, Site old, ReservedWriter writer) {
    demote(
        old,
        writer.with(
            Lineages.withSuccessor(old.lineage(), successor.name(), successor.link().map())));
  }

  private static void demote(Site site, ReservedWriter writer) {
    requirePossible(site);
    site.link().await(writer.reserve(Purpose.DEMOTED, 0));
    // A standby learns of no renewal, so it gets the present deadlines of leased keys as changes.
    site.link().await(writer.endLeases());
  }

  static void requirePossible(Site site) {

    if (site.role() != ClusterRole.PRIMARY && site.role() != ClusterRole.DEMOTED) {
      throw new StandbyRefusal(
          "the cluster %s is %s, and not a primary", site.name(), site.role().words());
    }
  }

  /**
   * Opens a demoted cluster again, unless its successor has been promoted. It takes the demoted
   * cluster over and then the successor, and a switch-over takes them in the other order. So one of
   * the two is fenced before it opens its cluster.
   */
  static void undo(Site demoted, Optional<Site> successor) {
    ReservedWriter writer = take(demoted);
    if (successor.isPresent()) {
      Site seen = successor.get().again();
      requireStandby(seen, demoted);
      requireStandby(seen.take(seen.nextWriter(true), Purpose.STANDBY), demoted);
    }
    demoted.link().await(writer.with(Lineages.withoutSuccessor(demoted.lineage())).release(0));
  }

  /**
   * Opens the primary of a failed command again, unless somebody else has demoted it or is at work
   * now. Returns whether it has.
   *
   * @param before the primary before {@code writer} demoted it
   * @param isFenced whether the command has failed because another writer has come
   */
  static boolean undoOwn(
      Site before, ReservedWriter writer, ClusterConnection successor, boolean isFenced) {
    try {
      Site now = before.again();
      Site standby = successor.look();
      boolean isOurs =
          before.role() == ClusterRole.PRIMARY && now.standing().writer() == writer.id();
      // A mirror fences a slow command too, but would not end the switch.
      boolean hasRival = isFenced && standby.standing().hasBriefWriter();
      if (!isOurs || hasRival) {
        return false;
      }
      undo(now, Optional.of(standby));
      return true;
    } catch (FlotillaException | StandbyRefusal failure) {
      return false;
    }
  }

  /** Opens a demoted cluster whose successor is lost, with versions above any of that one's. */
  static void overrule(Site demoted) {
    ClusterConnection link = demoted.link();
    long now = link.seams().now().toEpochMilli();
    long ofSuccessor =
        VersionFloor.above(
            demoted.standing().highestVersion(), VersionFloor.highestEpoch(link.map()), now);
    ReservedWriter writer = take(demoted).with(Lineages.overruling(demoted.lineage()));
    SiteRegistry.recordPredecessor(
        link, demoted.lineage().getSuccessor(), demoted.lineage().getSuccessorEndpointsList());
    link.await(writer.release(VersionFloor.above(ofSuccessor, 0, now)));
  }

  /** Demotes a promoted successor, and then opens its predecessor with versions above its own. */
  static void replace(Site demoted, Site successor) {
    Site promoted = successor;
    if (promoted.role() == ClusterRole.PROMOTING) {
      Takeover.finish(promoted, true);
      promoted = promoted.again();
    }
    ReservedWriter writer = take(demoted).with(Lineages.after(promoted.name(), promoted.lineage()));
    // SAFETY undone-successors-close-first: both clusters would take writes
    inFavourOf(demoted, promoted, promoted.nextWriter(false));
    long now = demoted.link().seams().now().toEpochMilli();
    long floor =
        VersionFloor.above(
            promoted.again().standing().highestVersion(),
            VersionFloor.highestEpoch(promoted.link().map()),
            now);
    demoted.link().await(writer.release(floor));
    SiteRegistry.noteDemoted(demoted.link(), promoted);
  }

  private static ReservedWriter take(Site demoted) {
    ReservedWriter writer = demoted.nextWriter(false);
    Site taken = demoted.take(writer, Purpose.DEMOTED);
    if (taken.role() != ClusterRole.DEMOTED || !taken.lineage().equals(demoted.lineage())) {
      throw new StandbyRefusal("another command has changed the role of the cluster meanwhile");
    }
    return writer;
  }

  static void requireStandby(Site successor, Site demoted) {
    // SAFETY promoted-successors-stay-alone: both clusters would take writes
    if (!successor.isStandbyOf(demoted)) {
      throw new StandbyRefusal(
          "the successor %s has been promoted; ctl switch-over hands back with its writes, and ctl promote --undo without them",
          successor.name());
    }
  }
}
