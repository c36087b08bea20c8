package io.flotilla.bench.drill;

/** Says why a drill does not begin on a user's cluster. */
public final class UnfitCluster extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnfitCluster(String reason) {
    super("the cluster is not fit for a drill: " + reason);
  }
}
