package io.flotilla.shardctrler.survey;

import io.flotilla.base.call.NodeMessages;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.text.Printable;
import io.flotilla.raft.host.Clash;
import io.flotilla.shardctrler.state.ControllerState;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Rejects a node that registers with the id or an address of a running node, and remembers that for
 * the health check. Ids and addresses of dead nodes are free: a replacement takes the id, subject
 * to {@link IdClaims}, and a network reuses addresses. {@link Clash} is the side of the rejected
 * node. Owned by the loop.
 */
public final class DuplicateNodeCheck {
  private static final long REMEMBER_NANOS = 3_600_000_000_000L;
  private static final int REMEMBERED_MAX = 16;

  private final EventLoop loop;
  private final Consumer<String> log;
  private final ArrayDeque<Rejected> rejected = new ArrayDeque<>();

  private record Rejected(NodeAddress claimant, NodeAddress holder, long nanos) {
    String line() {
      return Printable.of(
          claimant.node() == holder.node()
              ? "a second node "
                  + claimant.node()
                  + " ("
                  + claimant.client()
                  + ") was rejected, because the node at "
                  + holder.client()
                  + " has that id"
              : "node "
                  + claimant.node()
                  + " was rejected, because "
                  + sharedAddress(claimant, holder));
    }

    /** Whether {@code node} is the claimant with corrected settings, or has replaced it. */
    boolean isSettledBy(NodeAddress node) {
      return !node.equals(holder)
          && (node.store() == claimant.store() || node.client().equals(claimant.client()));
    }
  }

  /**
   * @param log receives one line for each new clash
   */
  public DuplicateNodeCheck(EventLoop loop, Consumer<String> log) {
    this.loop = loop;
    this.log = log;
  }

  /**
   * Calls the nodes that are registered with the id or an address of {@code claimant}. Within a
   * second, {@code then} receives the reason to reject it, or empty if none responds unchanged.
   */
  public void check(
      Survey survey, NodeAddress claimant, ControllerState state, Consumer<Optional<String>> then) {
    List<NodeAddress> holders =
        claimant.equals(state.nodes().get(claimant.node()))
            ? List.of()
            : state.nodes().values().stream().filter(node -> clash(node, claimant)).toList();
    survey.hellos(
        holders,
        hellos -> {
          List<NodeAddress> running =
              hellos.values().stream().map(NodeMessages::sender).filter(holders::contains).toList();
          Optional<NodeAddress> holder =
              Stream.concat(
                      running.stream().filter(node -> node.node() == claimant.node()),
                      running.stream())
                  .findFirst();
          holder.ifPresentOrElse(
              found -> remember(new Rejected(claimant, found, loop.nanoTime())),
              () -> rejected.removeIf(each -> each.isSettledBy(claimant)));
          then.accept(holder.map(found -> reason(claimant, found, state)));
        });
  }

  /** One line for each node that was rejected in the last hour, and has not joined since. */
  public List<String> clashes() {
    return rejected.stream()
        .filter(each -> loop.nanoTime() - each.nanos() < REMEMBER_NANOS)
        .map(Rejected::line)
        .toList();
  }

  private void remember(Rejected latest) {
    if (!clashes().contains(latest.line())) {
      log.accept(latest.line());
    }
    rejected.removeIf(each -> each.line().equals(latest.line()));
    if (rejected.size() == REMEMBERED_MAX) {
      rejected.removeFirst();
    }
    rejected.addLast(latest);
  }

  private static boolean clash(NodeAddress one, NodeAddress other) {
    return one.node() == other.node()
        || one.client().equals(other.client())
        || one.peer().equals(other.peer());
  }

  private static String reason(NodeAddress claimant, NodeAddress holder, ControllerState state) {
    if (claimant.node() != holder.node()) {
      return sharedAddress(claimant, holder) + Clash.OF_ADDRESSES;
    }
    String found = "there is a node " + holder.node() + " at " + holder.client();
    // The claimant may have a group's only copy, so its rejection must not be final.
    return claimant.store() != holder.store() && hasReplicas(claimant, state)
        ? found + " with another data directory; stop it to use the replicas in this one"
        : found + Clash.OF_IDS;
  }

  private static String sharedAddress(NodeAddress claimant, NodeAddress holder) {
    String address = holder.client().equals(claimant.client()) ? holder.client() : holder.peer();
    return "node " + holder.node() + " has the address " + address;
  }

  static boolean hasReplicas(NodeAddress node, ControllerState state) {
    return state.map().groups().values().stream()
        .flatMap(group -> group.nodes().stream())
        .anyMatch(member -> member.node() == node.node() && member.store() == node.store());
  }
}
