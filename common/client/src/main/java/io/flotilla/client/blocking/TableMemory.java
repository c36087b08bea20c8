package io.flotilla.client.blocking;

import io.flotilla.client.blocking.TupleEncoding.Tagging;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the earlier calls of a table have seen, which saves the next ones a read. Thread-safe. */
final class TableMemory {
  /** The definition as it was last read. It is only a guess, which each use confirms. */
  volatile Optional<TableDefinition> definition = Optional.empty();

  /** Whether a node of 0.10.0 has refused the check of a range. */
  volatile boolean hasOldNodes;

  private final Set<Sighting> sightings;

  private record Sighting(String index, Tagging tagging) {}

  TableMemory() {
    this(ConcurrentHashMap.newKeySet());
  }

  private TableMemory(Set<Sighting> sightings) {
    this.sightings = sightings;
  }

  /** A view has its own guess of the definition, because it shows the past. */
  TableMemory ofView() {
    return new TableMemory(sightings);
  }

  void saw(Index<?> index, Tagging tagging) {
    sightings.add(new Sighting(index.name(), tagging));
  }

  /** The ways in which tuples of {@code index} were seen to begin. */
  List<Tagging> taggings(Index<?> index) {
    return Arrays.stream(Tagging.values())
        .filter(each -> sightings.contains(new Sighting(index.name(), each)))
        .toList();
  }
}
