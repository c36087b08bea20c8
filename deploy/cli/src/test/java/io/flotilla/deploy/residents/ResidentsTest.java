package io.flotilla.deploy.residents;

import io.flotilla.sim.Simulation;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each simulated event once, with all residents. {@code -Dflotilla.event} selects the events
 * whose names match a pattern, and {@code -Dflotilla.firstSeed} another seed.
 */
@Tag("slow")
final class ResidentsTest {
  /** The pairs that still fail, by event. A pair that passes must leave this list. */
  private static final Map<String, List<String>> KNOWN_FAULTS =
      Map.of(
          // Balancing gives leaders to a node that lacks feed.previous-values.
          "add a node without previous values", List.of("Feeds", "Watches"));

  static Stream<Event> events() {
    Pattern chosen = Pattern.compile(System.getProperty("flotilla.event", ""));
    return Stream.of(RestoreEvents.all(), FailoverEvents.all(), NodeEvents.all())
        .flatMap(events -> events)
        .filter(event -> chosen.matcher(event.name()).find());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("events")
  void everyResidentHasItsDeclaredFate(Event event) {
    Simulation simulation = new Simulation(Long.getLong("flotilla.firstSeed", 1));
    event
        .script()
        .apply(simulation)
        .requireFaults(KNOWN_FAULTS.getOrDefault(event.name(), List.of()));
  }
}
