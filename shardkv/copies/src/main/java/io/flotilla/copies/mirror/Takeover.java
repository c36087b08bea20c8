package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.client.reserve.VersionFloor;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.copies.CopySeams;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.internal.v1.StandbyState.Predecessor;
import io.flotilla.v1.UserList;

/** The last steps of a promotion or a switch-over. A mirror finishes them after a kill. */
final class Takeover {
  private Takeover() {}

  /** Records the promotion of a standby whose keys and versions are final, and releases it. */
  static void open(StandbyWriter standby, StandbyState last, MirrorListener listener) {
    ClusterConnection link = standby.site.link();
    StandbyState.Builder promoted =
        last.toBuilder().setPhase(StandbyState.Phase.PROMOTED).clearUsers().clearSharedUsers();
    UserList users = StandbyWriter.parse(UserList.parser(), last.getUsers());
    promoted.addAllSharedUsers(
        SharedUsers.adopt(
            link.client(), link.seams(), last.getSharedUsersList(), users, listener::warn));
    try (Watch watch = link.await(link.client().watch(WatchSpec.prefix(ByteString.EMPTY)))) {
      promoted.setStart(watch.token().toString());
    }
    standby.record(promoted.build());
    recordUnfenced(link, last);
    link.await(standby.writer.with(StandbyWriter.lineageOf(last)).release(0));
  }

  /** Ends a promotion that is recorded. Release 0.4.0 records no start, and sets its floor last. */
  static void finish(Site site, boolean isBrief) {
    StandbyState state = site.promotion().orElseThrow();
    long floor = state.getStart().isEmpty() ? floor(state, site.link().seams()) : 0;
    recordUnfenced(site.link(), state);
    site.link()
        .await(site.nextWriter(isBrief).with(StandbyWriter.lineageOf(state)).releaseRest(floor));
  }

  /** The records come before the first write, so that no kill hides a second primary. */
  private static void recordUnfenced(ClusterConnection promoted, StandbyState state) {
    Predecessors.of(state).stream()
        .filter(Predecessor::getUnfenced)
        .forEach(old ->
            SiteRegistry.recordPredecessor(promoted, old.getCluster(), old.getEndpointsList()));
  }

  static long floor(StandbyState state, CopySeams seams) {
    return VersionFloor.above(
        state.getHighestVersion(), state.getHighestEpoch(), seams.now().toEpochMilli());
  }
}
