package io.flotilla.raft.host;

import io.flotilla.base.text.Printable;
import java.util.Optional;
import java.util.regex.Pattern;

/** Compares the name in a node's configuration with the id of a cluster. Pure. */
public final class ClusterName {
  /** What {@code init} appends to the name: a random number and a digest. */
  private static final Pattern SUFFIX = Pattern.compile("-[0-9a-f]{6}-[0-9a-f]{8}$");

  private ClusterName() {}

  /** Whether {@code text} is a whole id, and not only a name. */
  public static boolean isId(String text) {
    return SUFFIX.matcher(text).find();
  }

  /**
   * A line that says how they differ, if they do.
   *
   * @param configured a cluster's name or its whole id; empty accepts every cluster
   */
  public static Optional<String> mismatch(String configured, String clusterId) {
    String name = SUFFIX.matcher(clusterId).replaceFirst("");
    if (configured.isEmpty() || configured.equals(name) || configured.equals(clusterId)) {
      return Optional.empty();
    }
    return Optional.of(
        "the configuration says 'cluster: "
            + Printable.of(configured)
            + "', but the cluster is named '"
            + Printable.of(isId(configured) ? clusterId : name)
            + "'");
  }
}
