package io.flotilla.raft.loop;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.replica.GroupRunner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * The replicas with work for the next turn. Owned by the loop.
 *
 * <p>A turn is one task, queued for the first such replica. All work that arrives before it runs
 * shares one frame per peer and one fsync.
 */
public final class TurnQueue {
  private final EventLoop loop;
  private final Consumer<List<GroupRunner<?>>> onTurn;
  private List<GroupRunner<?>> waiting = new ArrayList<>();
  private boolean isTurnComing;

  /**
   * @param onTurn receives the waiting replicas, in group order, without duplicates
   */
  public TurnQueue(EventLoop loop, Consumer<List<GroupRunner<?>>> onTurn) {
    this.loop = loop;
    this.onTurn = onTurn;
  }

  /** Adds {@code runner} to the next turn, and schedules that turn if necessary. */
  public void wake(GroupRunner<?> runner) {
    if (runner.markDirty()) {
      waiting.add(runner);
    }
    request();
  }

  /** Schedules a turn, even if no replica has work. */
  void request() {
    if (!isTurnComing) {
      isTurnComing = true;
      loop.execute(this::turn);
    }
  }

  public boolean isTurnComing() {
    return isTurnComing;
  }

  private void turn() {
    isTurnComing = false;
    List<GroupRunner<?>> now = waiting;
    waiting = new ArrayList<>();
    now.forEach(GroupRunner::clearDirty);
    Collections.sort(now);
    onTurn.accept(now);
  }
}
