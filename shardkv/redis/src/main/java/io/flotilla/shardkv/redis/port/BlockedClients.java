package io.flotilla.shardkv.redis.port;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.redis.BlockedCommand;
import io.flotilla.shardkv.redis.channels.Channels;
import io.flotilla.shardkv.redis.resp.Reply;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The commands of one face that wait for their keys. It counts them, and releases them when the
 * cluster is a primary no more, because their keys would never tell. It then also closes the
 * subscribers, because messages do not pass between sites. Owned by the loop.
 */
final class BlockedClients {
  private static final long CHECK_NANOS = 1_000_000_000L;
  static final Reply REPLICA =
      new Reply.Failure("READONLY this cluster is a standby or is demoted; wait at the primary");

  private final Meter meter;
  private final Traffic traffic;
  private final SiteRole role;
  private final Channels channels;
  private final Alarm check;

  /** Whether each is a read that has begun on a standby, and so may stay there. */
  private final Map<BlockedCommand, Boolean> waiting = new LinkedHashMap<>();

  BlockedClients(EventLoop loop, Meter meter, Traffic traffic, SiteRole role, Channels channels) {
    this.meter = meter;
    this.traffic = traffic;
    this.role = role;
    this.channels = channels;
    this.check = new Alarm(loop, this::check);
  }

  void add(BlockedCommand command) {
    waiting.put(command, false);
    count(1);
    watchRole();
    role.whenKnown(() -> admit(command));
  }

  /** Checks the role every second, for as long as a command waits or the node has subscribers. */
  void watchRole() {
    check.ringWithin(CHECK_NANOS);
  }

  private void admit(BlockedCommand command) {
    if (!role.isStandby()) {
      return;
    }
    if (command.isWrite()) {
      command.release(REPLICA);
    } else {
      waiting.replace(command, true);
    }
  }

  void remove(BlockedCommand command) {
    if (waiting.remove(command) != null) {
      count(-1);
    }
  }

  private void count(int change) {
    meter.gauge("flotilla_redis_blocked_clients", traffic.countBlocked(change));
  }

  private void check() {
    if (waiting.isEmpty() && !channels.hasSubscribers()) {
      return;
    }
    check.ringIn(CHECK_NANOS);
    role.whenKnown(this::releaseOnStandby);
  }

  private void releaseOnStandby() {
    if (role.isStandby()) {
      waiting.entrySet().stream()
          .filter(each -> !each.getValue())
          .map(Map.Entry::getKey)
          .toList()
          .forEach(command -> command.release(REPLICA));
      channels.closeOnStandby();
    }
  }
}
