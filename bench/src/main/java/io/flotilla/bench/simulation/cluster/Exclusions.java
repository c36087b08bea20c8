package io.flotilla.bench.simulation.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The parts of a seed's run that are left out, by the user or by {@link Shrinker}. The same seed
 * with the same exclusions gives the same run.
 *
 * @param kinds faults that are disabled
 * @param clients the maximum number of clients
 * @param firstStrike the number of the first nemesis fault to inject
 * @param lastStrike the number of the last one
 */
public record Exclusions(
    SortedSet<FaultKind> kinds, int clients, long firstStrike, long lastStrike) {
  /** Leaves nothing out. */
  public static final Exclusions NONE =
      new Exclusions(new TreeSet<>(), Integer.MAX_VALUE, 1, Long.MAX_VALUE);

  public Exclusions {
    kinds = Collections.unmodifiableSortedSet(new TreeSet<>(kinds));
  }

  /** Whether faults of {@code kind} happen. */
  boolean has(FaultKind kind) {
    return !kinds.contains(kind);
  }

  /** Whether the fault with this number happens. */
  boolean hasStrike(long number) {
    return number >= firstStrike && number <= lastStrike;
  }

  Exclusions without(FaultKind kind) {
    SortedSet<FaultKind> more = new TreeSet<>(kinds);
    more.add(kind);
    return new Exclusions(more, clients, firstStrike, lastStrike);
  }

  Exclusions withClients(int most) {
    return new Exclusions(kinds, most, firstStrike, lastStrike);
  }

  Exclusions withStrikes(long first, long last) {
    return new Exclusions(kinds, clients, first, last);
  }

  /** Adds faults to leave out, by their names and separated by commas; empty if one is unknown. */
  public Optional<Exclusions> without(String names) {
    Exclusions exclusions = this;
    for (String name : names.split(",", -1)) {
      Optional<FaultKind> kind =
          List.of(FaultKind.values()).stream()
              .filter(each -> each.label().equals(name.strip()))
              .findFirst();
      if (kind.isEmpty()) {
        return Optional.empty();
      }
      exclusions = exclusions.without(kind.get());
    }
    return Optional.of(exclusions);
  }

  /** Keeps at most {@code most} clients. */
  public Exclusions clients(int most) {
    return withClients(most);
  }

  /** Keeps only the faults numbered {@code first} to {@code last}. */
  public Exclusions strikes(long first, long last) {
    return withStrikes(first, last);
  }

  /** The names of all kinds of faults. */
  public static String names() {
    return List.of(FaultKind.values()).stream()
        .map(FaultKind::label)
        .collect(Collectors.joining(", "));
  }

  /** As options of the command; empty if nothing is left out, else with a space in front. */
  String options() {
    List<String> options = new ArrayList<>();
    if (!kinds.isEmpty()) {
      options.add(
          " --without " + kinds.stream().map(FaultKind::label).collect(Collectors.joining(",")));
    }
    if (clients != Integer.MAX_VALUE) {
      options.add(" --clients " + clients);
    }
    if (firstStrike != 1 || lastStrike != Long.MAX_VALUE) {
      options.add(" --strikes " + firstStrike + "-" + lastStrike);
    }
    return String.join("", options);
  }
}
