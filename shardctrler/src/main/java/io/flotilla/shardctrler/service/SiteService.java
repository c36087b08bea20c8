package io.flotilla.shardctrler.service;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.call.Reply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.routing.Failures;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.ForgetSiteRequest;
import io.flotilla.v1.RecordSiteResponse;
import io.flotilla.v1.SiteList;
import io.flotilla.v1.SiteRecord;
import io.flotilla.v1.SiteRecord.Relation;
import io.flotilla.v1.SitesRequest;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Serves the calls about other sites on the controller's leader. A call that would change nothing
 * adds nothing to the log. Owned by the loop.
 */
final class SiteService {
  private static final int ENDPOINTS_MAX = 16;
  private static final int RECORD_BYTES_MAX = 8 << 10;

  private static final int HEARD_MAX = 32;

  /** A mirror repeats its record many times in this span. */
  private static final long HEARD_NANOS = 300_000_000_000L;

  private final EventLoop loop;
  private final String cluster;
  private final Supplier<ControllerState> state;
  private final ControllerLog log;

  /**
   * The standbys whose records this leader had to refuse below level 6. The upgrade to that level
   * must know of them too.
   */
  private final TreeMap<String, Heard> heard = new TreeMap<>();

  private record Heard(SiteRecord note, long nanos) {}

  SiteService(EventLoop loop, String cluster, Supplier<ControllerState> state, ControllerLog log) {
    this.loop = loop;
    this.cluster = cluster;
    this.state = state;
    this.log = log;
  }

  void note(SiteRecord request, Reply<RecordSiteResponse> reply) {
    SiteRecord note =
        request.toBuilder()
            .clearEndpoints()
            .addAllEndpoints(request.getEndpointsList().stream().limit(ENDPOINTS_MAX).toList())
            .build();
    objection(note)
        .ifPresentOrElse(
            why -> reply.fail(Failures.invalid(why)),
            () -> log.read(reply, () -> record(note, reply)));
  }

  /** What a status shows: the record, or below level 6 the standbys that have reported of late. */
  List<SiteRecord> known() {
    dropSilent();
    return state.get().featureLevel() >= FeatureLevel.SITE_RECORDS
        ? state.get().sites().all()
        : heard.values().stream().map(Heard::note).toList();
  }

  void list(SitesRequest request, Reply<SiteList> reply) {
    log.read(
        reply,
        () -> reply.answer(SiteList.newBuilder().addAllSites(state.get().sites().all()).build()));
  }

  void forget(ForgetSiteRequest request, Reply<ChangeResponse> reply) {
    log.read(
        reply,
        () -> {
          heard.remove(request.getCluster());
          // A cluster below level 6 has no record, so its log never gets the command.
          if (state.get().sites().find(request.getCluster()).isPresent()) {
            new ChangeService(log).change(new CtrlCommand.ForgetSite(request.getCluster()), reply);
          } else {
            reply.answer(
                ChangeResponse.newBuilder().setVersion(state.get().map().version()).build());
          }
        });
  }

  private Optional<String> objection(SiteRecord note) {
    if (note.getCluster().isEmpty() || note.getCluster().equals(cluster)) {
      return Optional.of("a record needs the id of another cluster");
    }
    if (note.getRelation() != Relation.STANDBY && note.getRelation() != Relation.PREDECESSOR) {
      return Optional.of("a site is a standby or a predecessor");
    }
    if (note.getMomentMs() < 0) {
      return Optional.of("the moment of a standby is not before 1970");
    }
    return note.getSerializedSize() > RECORD_BYTES_MAX
        ? Optional.of("the record is above " + (RECORD_BYTES_MAX >> 10) + " KiB")
        : Optional.empty();
  }

  private void hear(SiteRecord note) {
    dropSilent();
    heard.remove(note.getCluster());
    if (note.getRelation() == Relation.STANDBY && heard.size() < HEARD_MAX) {
      heard.put(note.getCluster(), new Heard(note, loop.nanoTime()));
    }
  }

  private void dropSilent() {
    heard.values().removeIf(each -> loop.nanoTime() - each.nanos() > HEARD_NANOS);
  }

  private void record(SiteRecord note, Reply<RecordSiteResponse> reply) {
    RecordSiteResponse done = RecordSiteResponse.getDefaultInstance();
    if (state.get().featureLevel() < FeatureLevel.SITE_RECORDS) {
      hear(note);
      reply.answer(RecordSiteResponse.newBuilder().setUnsupported(true).build());
    } else if (state.get().sites().find(note.getCluster()).equals(Optional.of(note))) {
      reply.answer(done);
    } else {
      log.change(new CtrlCommand.RecordSite(note), reply::fail, result -> reply.answer(done));
    }
  }
}
