package io.flotilla.client.call;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.client.map.MapWatch;
import io.flotilla.client.routing.ShardRouter;
import io.flotilla.client.session.Sessions;
import java.util.Optional;

/**
 * Says why a call has reached its deadline, by naming the first thing that it still lacks: a map, a
 * cluster, a group, a session or a leader's response. Owned by the loop.
 */
final class TimeoutCauses {
  private final ShardRouter router;
  private final Sessions sessions;
  private final MapWatch watch;
  private final NodeStreams streams;
  private final Failover failover;
  private String end = "";

  TimeoutCauses(
      ShardRouter router,
      Sessions sessions,
      MapWatch watch,
      NodeStreams streams,
      Failover failover) {
    this.router = router;
    this.sessions = sessions;
    this.watch = watch;
    this.streams = streams;
    this.failover = failover;
  }

  void endWith(String text) {
    end = text;
  }

  String ofPause() {
    return failover.causeOfPause() + end;
  }

  String of(PendingCall call) {
    return firstLack(call) + end;
  }

  private String firstLack(PendingCall call) {
    if (router.map().isEmpty()) {
      return watch.cause();
    }
    if (failover.isPaused()) {
      return failover.causeOfPause();
    }
    call.place(router.map().get().shardCount());
    Optional<GroupMembers> group = router.members(router.ownerOf(call.shard()));
    if (group.isEmpty()) {
      return "no group serves shard " + call.shard();
    }
    if (call.isMutation && call.id().isEmpty()) {
      return sessions.cause();
    }
    return "no response from a leader of group "
        + group.get().gid()
        + streams.failuresOf(group.get())
        + call.whyUnavailable();
  }
}
