package io.flotilla.copies.mirror;

import io.flotilla.v1.Lineage;
import io.flotilla.v1.SiteRecord;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Opens a demoted cluster again. It can be repeated after any step.
 *
 * @param force gives up a successor that does not answer
 * @param takesBack demotes a successor that has been promoted
 */
record Reopening(
    Site demoted,
    PredecessorFinder others,
    boolean force,
    boolean takesBack,
    MirrorListener listener) {
  void run() {
    Optional<Site> successor = findSuccessor();
    loss(successor).ifPresent(listener::losing);
    if (demoted.lineage().getSuccessor().isEmpty()) {
      listener.warn(
          "the demotion named no successor, so no standby is asked; if one has been promoted, run ctl promote there again");
      Demotion.undo(demoted, Optional.empty());
    } else if (successor.isEmpty()) {
      Demotion.overrule(demoted);
    } else if (isTakenBack(successor.get())) {
      Demotion.replace(demoted, successor.get());
    } else {
      Demotion.undo(demoted, successor);
    }
    listener.tell("the cluster takes writes again");
  }

  /** The answer to a dry run. */
  String preview() {
    Optional<Site> successor = findSuccessor();
    successor
        .filter(site -> !isTakenBack(site))
        .ifPresent(site -> Demotion.requireStandby(site, demoted));
    return loss(successor).orElse("the demoted cluster would take writes again, and lose none");
  }

  private Optional<String> loss(Optional<Site> successor) {
    String name = demoted.lineage().getSuccessor();
    if (successor.isEmpty() && !name.isEmpty()) {
      return Optional.of(
          "the successor "
              + name
              + " cannot be asked; if it has been promoted, all writes that it has taken are lost");
    }
    return successor.filter(this::isTakenBack).map(Reopening::lossOf);
  }

  static String lossOf(Site successor) {
    return "the successor "
        + successor.name()
        + " has taken "
        + successor.link().writesSince(successor.promotion().orElseThrow().getStart())
        + "; these and its later ones are lost, until flotilla mirror saves them with --lost-writes";
  }

  /**
   * The standby that was promoted without demoting {@code primary}. It is the named or a noted one.
   */
  static Optional<Site> unnoticedSuccessor(Site primary, PredecessorFinder others) {
    ClusterConnection link = primary.link();
    Stream<Site> standbys =
        others
            .named()
            .map(client -> Stream.of(new ClusterConnection(client, link.seams(), "").look()))
            .orElseGet(() ->
                link.await(link.client().admin().sites()).stream()
                    .filter(record -> record.getRelation() == SiteRecord.Relation.STANDBY)
                    .map(record ->
                        others.at(link.seams(), record.getCluster(), record.getEndpointsList())));
    return standbys
        .filter(site -> site.succeeds(primary) && isPromotedFrom(site, primary))
        .findFirst();
  }

  private static boolean isPromotedFrom(Site successor, Site old) {
    return successor
        .promotion()
        .filter(state -> state.getPrimary().equals(old.name()) && !state.getStart().isEmpty())
        .isPresent();
  }

  /** A successor that has handed over to a third cluster is not the only one that has gone on. */
  private boolean isTakenBack(Site successor) {
    String next = successor.lineage().getSuccessor();
    return takesBack
        && isPromotedFrom(successor, demoted)
        && (next.isEmpty() || next.equals(demoted.name()));
  }

  /** Empty if the demotion has named none, or if it does not answer and force gives it up. */
  private Optional<Site> findSuccessor() {
    Lineage lineage = demoted.lineage();
    try {
      return Optional.of(lineage.getSuccessor())
          .filter(name -> !name.isEmpty())
          .map(name ->
              others.find(demoted.link().seams(), name, lineage.getSuccessorEndpointsList()));
    } catch (RuntimeException silence) {
      // SAFETY silent-successors-need-force: it may have been promoted, and take writes
      if (!force) {
        throw new StandbyRefusal(
            "the successor %s may have been promoted, and cannot be asked (%s); give --from"
                + " with its address and credentials, or --force if it is lost",
            lineage.getSuccessor(), String.valueOf(silence.getMessage()));
      }
      return Optional.empty();
    }
  }
}
