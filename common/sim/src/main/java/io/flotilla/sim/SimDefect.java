package io.flotilla.sim;

import com.google.common.base.Throwables;

/** An injected exception that no caller expects. It stands for a bug in a library or a rule. */
public final class SimDefect extends RuntimeException {
  private static final long serialVersionUID = 1;

  public SimDefect(String where) {
    super("injected defect in " + where);
  }

  /** Whether {@code thrown} is such a defect, or was caused by one. */
  public static boolean caused(Throwable thrown) {
    return Throwables.getCausalChain(thrown).stream().anyMatch(SimDefect.class::isInstance);
  }
}
