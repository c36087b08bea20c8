package io.flotilla.deploy.health;

import io.flotilla.deploy.health.Problem.Urgency;
import io.flotilla.internal.v1.NodeHealth;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Names the running nodes that have reported that they could not start again. Pure. */
public final class RestartCheck {
  private static final String REMEDY =
      "stop no node; correct its TLS files, or if its data directory has lost files, take a"
          + " backup and replace its disk";

  private RestartCheck() {}

  /** The line for the operator. */
  public static String text(int node, String fault) {
    return "node " + node + " may not be able to start again: " + fault;
  }

  /** One for each such node. With several, a power loss could end a majority for good. */
  public static List<Problem> problems(NodeReports reports) {
    Urgency urgency = faulty(reports).count() > 1 ? Urgency.CRITICAL : Urgency.WARNING;
    return faulty(reports).map(node -> new Problem(urgency, text(node), REMEDY)).toList();
  }

  /** Why the process of {@code node} might not return from a stop. */
  public static Optional<String> obstacle(int node, NodeReports reports) {
    Set<Integer> process = reports.processOf(node);
    return faulty(reports)
        .filter(each -> process.contains(each.getNode()))
        .findFirst()
        .map(each -> text(each) + "; to stop it all the same, give --skip-start-check");
  }

  private static Stream<NodeHealth> faulty(NodeReports reports) {
    return reports.byNode().values().stream().filter(node -> !node.getStartFault().isEmpty());
  }

  private static String text(NodeHealth node) {
    return text(node.getNode(), node.getStartFault());
  }
}
