package io.flotilla.shardctrler.state;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A group's ability to keep its majority after the loss of any one zone, or of any one host. This
 * is the one definition for placement, for the consent to a drain, and for health. Pure.
 *
 * <p>Only named domains count. Nodes without a zone, and the hosts of a trial on the loopback
 * address, neither give a tolerance nor take one away.
 */
public enum Tolerance {
  ZONE,
  HOST;

  /** The word for one domain of this kind. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The domain that holds too many of these voters; empty if they are spread well enough. */
  public Optional<String> weakSpot(List<FailureDomain> voters) {
    int most = Math.max(1, minority(voters.size()));
    return counts(voters).entrySet().stream()
        .filter(each -> each.getValue() > most)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Whether a group with so many voters could have this tolerance on some of these nodes. */
  boolean isOfferedBy(List<FailureDomain> nodes, int voters) {
    return counts(nodes).values().stream().mapToInt(in -> Math.min(in, minority(voters))).sum()
        >= voters;
  }

  /** How many tolerances of the voters {@code before} are missing in the voters {@code after}. */
  public static int lost(List<FailureDomain> before, List<FailureDomain> after) {
    int lost = 0;
    for (Tolerance each : values()) {
      lost += each.weakSpot(after).isPresent() && each.isOfferedBy(before, after.size()) ? 1 : 0;
    }
    return lost;
  }

  private static int minority(int voters) {
    return (voters - 1) / 2;
  }

  private SortedMap<String, Integer> counts(List<FailureDomain> nodes) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    nodes.forEach(node -> counts.merge(nameOf(node), 1, Integer::sum));
    counts.remove("");
    return counts;
  }

  private String nameOf(FailureDomain node) {
    return switch (this) {
      case ZONE -> node.zone();
      case HOST -> node.isLoopback() ? "" : node.host();
    };
  }
}
