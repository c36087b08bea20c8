package io.flotilla.client.transaction;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.client.routing.ShardRouter;
import io.flotilla.client.session.Session;
import io.flotilla.client.session.Sessions;
import io.flotilla.v1.OpId;
import java.util.Optional;

/**
 * Gives a node ids for its transactions, whose outcomes stay recorded until it releases them. So
 * another node can ask for an outcome. Owned by the loop. Not for applications.
 */
public final class CallerIds {
  /** An id of one shard, and what lets that shard forget its outcome. */
  public record Held(OpId id, Runnable release) {}

  private final EventLoop loop;
  private final ShardRouter router;
  private final Sessions sessions;

  /**
   * @param sessions are not those of the tries, because a shard refuses two ids of one session
   */
  public CallerIds(EventLoop loop, ShardRouter router, Sessions sessions) {
    this.loop = loop;
    this.router = router;
    this.sessions = sessions;
  }

  /** An id for the shard of {@code home}. Empty while a session is being opened. */
  public Optional<Held> take(ByteString home) {
    return shardOf(home)
        .flatMap(shard -> sessions.next(shard, loop.nanoTime()).map(open -> begin(open, shard)));
  }

  private static Held begin(Session session, int shard) {
    long seq = session.begin(shard);
    return new Held(session.opId(shard, seq), () -> session.end(shard, seq));
  }

  /** Takes later ids from a new session, because the cluster has refused one as expired. */
  public void renew() {
    sessions.forget();
  }

  /** The node that has last answered as the leader of the key's group. */
  public Optional<NodeAddress> leaderOf(ByteString key) {
    return shardOf(key)
        .filter(shard -> router.knowsLeader(router.ownerOf(shard)))
        .flatMap(router::route)
        .map(ShardRouter.Route::node);
  }

  private Optional<Integer> shardOf(ByteString key) {
    return router.map().map(map -> map.shardOf(key));
  }
}
