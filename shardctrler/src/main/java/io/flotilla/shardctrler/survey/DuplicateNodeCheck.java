package io.flotilla.shardctrler.survey;

import io.flotilla.base.call.NodeMessages;
import io.flotilla.base.shard.NodeAddress;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Detects a second machine with the id of a live node, as opposed to a node that returns with a new
 * disk or address. Two such machines would keep replacing each other's replicas. Owned by the loop.
 */
public final class DuplicateNodeCheck {
  private final Survey survey;

  public DuplicateNodeCheck(Survey survey) {
    this.survey = survey;
  }

  /**
   * Calls the last address of {@code known}. If that node responds unchanged, {@code then} receives
   * it, and the registering node is a duplicate. Otherwise {@code then} receives empty within a
   * second.
   */
  public void find(Optional<NodeAddress> known, Consumer<Optional<NodeAddress>> then) {
    survey.hellos(
        known.stream().toList(),
        hellos ->
            then.accept(
                hellos.values().stream()
                    .map(NodeMessages::sender)
                    .filter(node -> known.equals(Optional.of(node)))
                    .findFirst()));
  }
}
