package io.flotilla.copies.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.reserve.VersionFloor;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Purpose;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Makes a primary refuse all writes. It can be repeated after any step. */
public final class Demotion {
  private Demotion() {}

  /** Demotes a cluster without naming a successor. A {@link Promotion} undoes that. */
  public static CompletableFuture<Void> run(FlotillaClient client) {
    return Site.of(client)
        .thenCompose(site -> site.nextWriter(false).thenCompose(writer -> demote(site, writer)));
  }

  /** Demotes {@code old}, and has it send its clients to {@code successor}. */
  static CompletableFuture<Void> inFavourOf(Site successor, Site old, ReservedWriter writer) {
    return successor
        .client()
        .admin()
        .query(-1)
        .thenApply(map -> Lineages.withSuccessor(old.lineage(), successor.name(), map))
        .thenCompose(lineage -> demote(old, writer.with(lineage)));
  }

  private static CompletableFuture<Void> demote(Site site, ReservedWriter writer) {
    requirePossible(site);
    // A standby learns of no renewal, so it gets the present deadlines of leased keys as changes.
    return writer.reserve(Purpose.DEMOTED, 0).thenCompose(done -> writer.endLeases());
  }

  static void requirePossible(Site site) {
    site.requireRoles();
    if (site.role() != Site.Role.PRIMARY && site.role() != Site.Role.DEMOTED) {
      throw new StandbyRefusal(
          "the cluster %s is %s, and not a primary", site.name(), site.role().words);
    }
  }

  /**
   * Opens a demoted cluster again, unless its successor has been promoted. It takes the demoted
   * cluster over and then the successor, and a switch-over takes them in the other order. So one of
   * the two is fenced before it opens its cluster.
   */
  static CompletableFuture<Void> undo(Site demoted, Optional<Site> successor) {
    return reopen(
        demoted,
        Lineages.withoutSuccessor(demoted.lineage()),
        0,
        () -> successor.map(site -> holdBack(site, demoted)).orElseGet(Steps::done));
  }

  /** Opens a demoted cluster whose successor is lost, with versions above any of that one's. */
  static CompletableFuture<Void> overrule(Site demoted, long nowMillis) {
    long highest = demoted.standing().highestVersion();
    return demoted
        .client()
        .admin()
        .query(-1)
        .thenApply(map -> VersionFloor.above(highest, Primary.highestEpoch(map), nowMillis))
        .thenApply(ofSuccessor -> VersionFloor.above(ofSuccessor, 0, nowMillis))
        .thenCompose(
            floor -> reopen(demoted, Lineages.overruling(demoted.lineage()), floor, Steps::done));
  }

  private static CompletableFuture<Void> reopen(
      Site demoted, Lineage lineage, long floor, Supplier<CompletableFuture<Void>> whileHeld) {
    return demoted
        .nextWriter(false)
        .thenCompose(
            writer ->
                demoted
                    .take(writer, Purpose.DEMOTED)
                    .thenAccept(taken -> requireUnchanged(demoted, taken))
                    .thenCompose(done -> whileHeld.get())
                    .thenCompose(done -> writer.with(lineage).release(floor)));
  }

  private static void requireUnchanged(Site seen, Site taken) {
    if (taken.role() != Site.Role.DEMOTED || !taken.lineage().equals(seen.lineage())) {
      throw new StandbyRefusal("another command has changed the role of the cluster meanwhile");
    }
  }

  /** Fences a switch-over that is about to promote the successor. */
  private static CompletableFuture<Void> holdBack(Site successor, Site demoted) {
    return successor
        .again()
        .thenApply(seen -> requireStandby(seen, demoted))
        .thenCompose(
            seen -> seen.nextWriter(true).thenCompose(writer -> seen.take(writer, Purpose.STANDBY)))
        .thenAccept(taken -> requireStandby(taken, demoted));
  }

  private static Site requireStandby(Site successor, Site demoted) {
    // SAFETY promoted-successors-stay-alone: both clusters would take writes
    if (!successor.isStandbyOf(demoted)) {
      throw new StandbyRefusal(
          "the successor %s has been promoted; flotilla mirror makes this cluster its standby",
          successor.name());
    }
    return successor;
  }
}
