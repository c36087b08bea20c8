package io.flotilla.shardctrler.level;

import io.flotilla.base.runtime.Scope;
import io.flotilla.shardctrler.move.Decisions;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.state.LevelRules;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Raises the cluster's feature level once all nodes with a replica run a release that understands
 * it. Works while this node leads the controller, and only while there is a higher level. Owned by
 * the loop.
 */
public final class LevelDriver {
  /**
   * A new cluster can be raised as soon as its nodes have registered, so the pauses start short.
   */
  private static final long ASK_NANOS_MIN = 100_000_000L;

  private static final long ASK_NANOS_MAX = 5_000_000_000L;

  private final Scope loop;
  private final Supplier<ControllerState> state;
  private final Decisions decisions;
  private final Nodes nodes;
  private final int understood;

  /** Asks every registered node. */
  public interface Nodes {
    /** Calls {@code then} on the loop with the highest level of each node that responds. */
    void ask(Consumer<SortedMap<Integer, Integer>> then);
  }

  /**
   * @param loop ends with the leadership
   * @param state supplies the current applied state
   * @param decisions the controller's log
   * @param understood the highest level of this node
   */
  public LevelDriver(
      Scope loop,
      Supplier<ControllerState> state,
      Decisions decisions,
      Nodes nodes,
      int understood) {
    this.loop = loop;
    this.state = state;
    this.decisions = decisions;
    this.nodes = nodes;
    this.understood = understood;
  }

  /** This node leads, and has applied what was committed before. */
  public void start() {
    ask(ASK_NANOS_MIN);
  }

  private void ask(long pauseNanos) {
    if (state.get().featureLevel() < understood) {
      nodes.ask(
          announced -> {
            if (!loop.isClosed()) {
              LevelRules.next(state.get(), announced)
                  .ifPresent(raise -> decisions.propose(raise, isApplied -> {}));
            }
          });
      loop.schedule(pauseNanos, () -> ask(Math.min(2 * pauseNanos, ASK_NANOS_MAX)));
    }
  }
}
