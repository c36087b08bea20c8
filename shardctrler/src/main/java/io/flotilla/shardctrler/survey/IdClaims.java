package io.flotilla.shardctrler.survey;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.text.Printable;
import io.flotilla.shardctrler.command.CtrlCommand.Register;
import io.flotilla.shardctrler.state.ControllerState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/**
 * Makes a new machine wait before it gets the id of a silent node. Owned by the loop.
 *
 * <p>{@link DuplicateNodeCheck} knows a twin only by the response of the real node. If a clone
 * starts while that node reboots, it looks like the replacement of a dead machine. It would get the
 * id, and intact replicas would count as lost. Only time tells the two apart: the real node
 * returns, and the clone is then rejected for good.
 *
 * <p>A new disk at one of the old addresses and an old disk at new addresses do not wait. The times
 * are in the leader's memory, so an election can prolong a wait, but never shorten it.
 */
public final class IdClaims {
  /** Longer than most reboots. */
  public static final Duration WAIT = Duration.ofMinutes(5);

  /** A machine asks about every second. After a longer gap, the holder may have been back. */
  private static final long GAP_NANOS_MAX = 15_000_000_000L;

  private static final int CLAIMS_MAX = 1_024;

  private final EventLoop loop;
  private final IntToLongFunction silentNanos;
  private final Consumer<String> log;
  private final Map<NodeAddress, Claim> claims = new LinkedHashMap<>();

  private record Claim(Register command, NodeAddress holder, long firstNanos, long lastNanos) {
    String line() {
      return Printable.of(
          "a second node "
              + holder.node()
              + " ("
              + command.node().client()
              + ") waits, because the node at "
              + holder.client()
              + " has that id and may only be restarting; it takes over once that node has been"
              + " silent for "
              + WAIT.toMinutes()
              + " minutes, or after 'ctl nodes admit "
              + holder.node()
              + "'");
    }
  }

  /**
   * @param silentNanos for how long placement has missed a node; 0 while placement is off
   * @param log receives one line for each new claim
   */
  public IdClaims(EventLoop loop, IntToLongFunction silentNanos, Consumer<String> log) {
    this.loop = loop;
    this.silentNanos = silentNanos;
    this.log = log;
  }

  /**
   * Why a registration must wait, given that the holder of its id has just failed to respond. The
   * words do not change during the wait, and nodes of every release ask again after them.
   */
  public Optional<String> delay(Register command, ControllerState state) {
    NodeAddress claimant = command.node();
    NodeAddress holder = state.nodes().get(claimant.node());
    claims.values().removeIf(claim -> !isCurrent(claim, state));
    if (holder == null || !mayBeClone(claimant, holder, state)) {
      return Optional.empty();
    }
    long now = loop.nanoTime();
    Claim earlier = claims.get(claimant);
    Claim claim = new Claim(command, holder, earlier == null ? now : earlier.firstNanos(), now);
    long silent = Math.max(now - claim.firstNanos(), silentNanos.applyAsLong(holder.node()));
    if (silent >= WAIT.toNanos()) {
      return Optional.empty();
    }
    if (earlier != null) {
      claims.put(claimant, claim);
    } else if (claims.size() < CLAIMS_MAX) {
      claims.put(claimant, claim);
      log.accept(claim.line());
    }
    return Optional.of(claim.line());
  }

  /** The claimant has clashed with a running node, and waits no longer. */
  public void rejected(NodeAddress claimant) {
    claims.remove(claimant);
  }

  /** The registrations that wait for the id {@code node}. */
  public List<Register> waitingFor(int node, ControllerState state) {
    return current(state).map(Claim::command).filter(each -> each.node().node() == node).toList();
  }

  /** One line for each machine that waits. */
  public List<String> lines(ControllerState state) {
    return current(state).map(Claim::line).toList();
  }

  private Stream<Claim> current(ControllerState state) {
    return claims.values().stream().filter(claim -> isCurrent(claim, state));
  }

  private boolean isCurrent(Claim claim, ControllerState state) {
    return loop.nanoTime() - claim.lastNanos() < GAP_NANOS_MAX
        && claim.holder().equals(state.nodes().get(claim.holder().node()));
  }

  /** A claimant whose replicas the groups still know is no clone, but the former holder. */
  private static boolean mayBeClone(
      NodeAddress claimant, NodeAddress holder, ControllerState state) {
    return claimant.store() != holder.store()
        && !claimant.client().equals(holder.client())
        && !claimant.peer().equals(holder.peer())
        && state.hasReplicasOn(holder.node())
        && !DuplicateNodeCheck.hasReplicas(claimant, state);
  }
}
