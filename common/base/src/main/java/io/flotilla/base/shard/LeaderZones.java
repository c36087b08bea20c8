package io.flotilla.base.shard;

import io.flotilla.base.text.Printable;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The zones in which the leaders of a cluster should be, the best first. Immutable.
 *
 * @param names values of {@code node.zone}; empty if every zone is as good as any other
 */
public record LeaderZones(List<String> names) {
  /** Prefers no zone. */
  public static final LeaderZones NONE = new LeaderZones(List.of());

  private static final int NAMES_MAX = 16;
  private static final int NAME_CHARS_MAX = 255;

  public LeaderZones {
    names = List.copyOf(names);
  }

  /** The place of {@code zone} in the order, from 0. All zones that are not named come last. */
  public int rank(String zone) {
    int place = names.indexOf(zone);
    return place < 0 ? names.size() : place;
  }

  /** Why a cluster cannot have these leader zones; empty if it can. */
  public Optional<String> mistake() {
    if (names.size() > NAMES_MAX) {
      return Optional.of("there can be at most " + NAMES_MAX + " leader zones");
    }
    for (String name : names) {
      if (name.isBlank() || name.length() > NAME_CHARS_MAX || !Printable.is(name)) {
        return Optional.of(
            "a leader zone needs a name of 1 to " + NAME_CHARS_MAX + " printable characters");
      }
      if (names.indexOf(name) != names.lastIndexOf(name)) {
        return Optional.of("the leader zone '" + name + "' is named twice");
      }
    }
    return Optional.empty();
  }

  /** A warning for each name that is not among {@code zonesOfNodes}. */
  public List<String> absentFrom(Collection<String> zonesOfNodes) {
    return names.stream()
        .filter(name -> !zonesOfNodes.contains(name))
        .map(name ->
            "no node is in the leader zone '"
                + name
                + "', so it is skipped; correct the leader zones or node.zone")
        .toList();
  }
}
