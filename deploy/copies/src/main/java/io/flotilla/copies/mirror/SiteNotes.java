package io.flotilla.copies.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.SiteNote;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tells the controller of each cluster about its standbys and its unfenced predecessors. */
final class SiteNotes {
  private SiteNotes() {}

  /** Notes a standby at its primary. The answer is whether that has worked, and never a failure. */
  static CompletableFuture<Boolean> noteStandby(MirrorSetting setting, Standby standby) {
    return note(
        setting.primary(),
        standby.site,
        SiteNote.newBuilder().setMomentMs(standby.state().getCutMs()));
  }

  /** Notes that {@code old} should follow {@code successor}, and does not yet. It never fails. */
  static void noteDemoted(Link successor, Site old) {
    successor.await(
        note(successor.client(), old, SiteNote.newBuilder().setLapse(SiteNote.Lapse.DEMOTED)));
  }

  private static CompletableFuture<Boolean> note(
      FlotillaClient primary, Site standby, SiteNote.Builder note) {
    FlotillaClient client = standby.link().client();
    note.setCluster(standby.name()).setRelation(SiteNote.Relation.STANDBY);
    return client
        .admin()
        .query(-1)
        .thenCombine(
            client.reservations().first(),
            (map, first) ->
                note.addAllEndpoints(Lineages.endpoints(map))
                    .setFeatureLevel(first.getFeatureLevel())
                    .build())
        .thenCompose(primary.admin()::noteSite)
        .handle((done, failure) -> failure == null);
  }

  /** A cluster that refuses the note, as it does below level 6, must still be opened. */
  static void notePredecessor(Link successor, String name, List<String> endpoints) {
    SiteNote note =
        SiteNote.newBuilder()
            .setCluster(name)
            .addAllEndpoints(endpoints)
            .setRelation(SiteNote.Relation.PREDECESSOR)
            .build();
    successor.awaitUnless(
        failure -> !failure.isTransient(), successor.client().admin().noteSite(note));
  }

  static List<SiteNote> predecessors(List<SiteNote> notes) {
    return notes.stream()
        .filter(note -> note.getRelation() == SiteNote.Relation.PREDECESSOR)
        .toList();
  }

  static List<SiteNote> predecessorsOf(Link link) {
    return predecessors(link.await(link.client().admin().sites()));
  }

  static void forget(Link link, String name) {
    link.await(link.client().admin().forgetSite(name));
  }

  /** The old primary is fenced, and its successor has inherited its predecessors. */
  static void turnRound(Site old, Site successor) {
    if (predecessorsOf(successor.link()).stream()
        .anyMatch(note -> note.getCluster().equals(old.name()))) {
      forget(successor.link(), old.name());
    }
    noteDemoted(successor.link(), old);
    forget(old.link(), successor.name());
    predecessorsOf(old.link()).forEach(note -> forget(old.link(), note.getCluster()));
  }
}
