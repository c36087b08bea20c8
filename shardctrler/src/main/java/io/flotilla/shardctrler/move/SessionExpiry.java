package io.flotilla.shardctrler.move;

import io.flotilla.base.rpc.Backoff;
import io.flotilla.base.rpc.GroupCalls;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.raft.GroupId;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.state.CtrlCommand;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Advances the log's time while this node leads, and tells every group which sessions have expired.
 * Owned by the loop.
 *
 * <p>Sessions expire a quarter of a block's lifetime after clients must stop using them, because
 * clients use their own clocks and clock rates differ.
 */
public final class SessionExpiry {
  private static final Backoff BACKOFF = new Backoff(1_000_000_000L, 30_000_000_000L);

  private final EventLoop loop;
  private final GroupCalls calls;
  private final Supplier<ControllerState> state;
  private final Decisions decisions;
  private final long lifeNanos;
  private final TreeMap<GroupId, Long> told = new TreeMap<>();
  private final TreeMap<GroupId, CommandRetry> retries = new TreeMap<>();
  private Optional<Timeout> wake = Optional.empty();
  private boolean isRunning;
  private boolean isAdvancing;
  private long generation;
  private long stampNanos;

  /**
   * @param lifeNanos how long the sessions of a block may be used
   */
  public SessionExpiry(
      EventLoop loop,
      Rpc rpc,
      Supplier<ControllerState> state,
      Decisions decisions,
      long lifeNanos) {
    this.loop = loop;
    this.calls = new GroupCalls(loop, rpc, 1_000_000_000L);
    this.state = state;
    this.decisions = decisions;
    this.lifeNanos = lifeNanos;
  }

  /** This node leads. */
  public void start() {
    isRunning = true;
    generation++;
    stampNanos = loop.nanoTime();
    wake();
  }

  /**
   * Called when this node loses leadership. Time that was not yet stamped is lost, which is
   * harmless.
   */
  public void stop() {
    isRunning = false;
    isAdvancing = false;
    generation++;
    told.clear();
    retries.clear();
    wake.ifPresent(Timeout::cancel);
    wake = Optional.empty();
  }

  /**
   * Returns the time since this leader's last stamp, for the caller's log entry. It is 0 before
   * {@link #start}: a new leader already serves then, and its last stamp may date from an earlier
   * leadership.
   */
  public long stamp() {
    if (!isRunning) {
      return 0;
    }
    long now = loop.nanoTime();
    long elapsed = now - stampNanos;
    stampNanos = now;
    return elapsed;
  }

  private void wake() {
    long now = loop.nanoTime();
    long step = lifeNanos / 16;
    if (!isAdvancing && now - stampNanos >= step && state.get().hasLiveBlocks()) {
      isAdvancing = true;
      long advancedIn = generation;
      decisions.propose(
          new CtrlCommand.AdvanceTime(stamp(), lifeNanos + lifeNanos / 4),
          isApplied -> {
            if (generation == advancedIn) {
              isAdvancing = false;
              tell();
            }
          });
    }
    tell();
    wake.ifPresent(Timeout::cancel);
    wake = Optional.of(loop.schedule(Math.min(step, BACKOFF.maxNanos()), this::wake));
  }

  private void tell() {
    long block = state.get().expireBefore();
    if (!isRunning || block == 0) {
      return;
    }
    long now = loop.nanoTime();
    forgetOthers();
    for (GroupMembers group : state.get().map().groups().values()) {
      GroupId id = new GroupId(group.gid(), group.incarnation());
      CommandRetry retry = retries.computeIfAbsent(id, unused -> new CommandRetry(now));
      if (told.getOrDefault(id, 0L) < block && retry.isDue(now)) {
        retry.sent();
        long toldIn = generation;
        GroupCommands.tell(
            calls,
            state.get(),
            group,
            GroupCommands.expireBefore(id, block),
            answer -> {
              if (generation == toldIn && answer.isPresent()) {
                // One command expires a bounded number of sessions. Repeat it until the group is
                // done, or expired sessions pile up and the group refuses new ones.
                if (!answer.get().getUnfinished()) {
                  told.put(id, block);
                }
                retry.heard(loop.nanoTime());
              } else {
                retry.failed(loop.nanoTime(), BACKOFF);
              }
            });
      }
    }
  }

  /** Forgets removed groups. A new incarnation has not received the watermark yet. */
  private void forgetOthers() {
    TreeSet<GroupId> present = new TreeSet<>();
    for (GroupMembers group : state.get().map().groups().values()) {
      present.add(new GroupId(group.gid(), group.incarnation()));
    }
    told.keySet().retainAll(present);
    retries.keySet().retainAll(present);
  }
}
