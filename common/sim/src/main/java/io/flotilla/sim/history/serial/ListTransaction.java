package io.flotilla.sim.history.serial;

import io.flotilla.base.check.Check;
import io.flotilla.sim.history.OpStatus;
import java.util.List;

/**
 * One call of a history. A call on a single key is a transaction too. Immutable.
 *
 * @param name identifies it in explanations
 * @param call when the client made the call, in nanoseconds
 * @param end when the call ended for the client
 * @param status how it ended
 * @param branches the branch that was taken if the status is OK, and all branches otherwise
 */
public record ListTransaction(
    String name, long call, long end, OpStatus status, List<Effect> branches) {
  public ListTransaction {
    branches = List.copyOf(branches);
    Check.that(status != OpStatus.OK || branches.size() == 1, "an answer names one branch");
  }
}
