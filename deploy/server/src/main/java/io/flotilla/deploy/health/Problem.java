package io.flotilla.deploy.health;

import io.flotilla.deploy.view.Table;
import java.util.List;
import java.util.Locale;

/**
 * Something that needs an operator.
 *
 * @param remedy the command to run, or the next step
 */
public record Problem(Urgency urgency, String text, String remedy) {
  static Table table(List<Problem> problems) {
    return Table.of(problems)
        .column("urgency", problem -> problem.urgency().label())
        .column("text", Problem::text)
        .column("remedy", Problem::remedy);
  }

  /** In descending order. */
  public enum Urgency {
    /** Calls fail, replicas differ, or one fault has hit several nodes. */
    CRITICAL,
    /** A fault that the cluster bears for now, or one that is coming. */
    WARNING,
    /** It may be intended. */
    NOTE;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
