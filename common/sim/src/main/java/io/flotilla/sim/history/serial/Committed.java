package io.flotilla.sim.history.serial;

import io.flotilla.sim.history.OpStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A transaction that took effect, with the transactions that must precede it. */
final class Committed {
  /** At least one of {@code anyOf} comes first. */
  record Dependency(List<Committed> anyOf, String reason) {}

  final ListTransaction transaction;
  final Effect effect;
  private final List<Dependency> dependencies = new ArrayList<>();
  private boolean isPlaced;

  Committed(ListTransaction transaction, Effect effect) {
    this.transaction = transaction;
    this.effect = effect;
  }

  /**
   * The latest moment of its effect. A call with an unknown outcome may take effect at any time.
   */
  long latest() {
    return transaction.status() == OpStatus.OK ? transaction.end() : Long.MAX_VALUE;
  }

  void follows(List<Committed> anyOf, String reason) {
    dependencies.add(new Dependency(anyOf, reason));
  }

  /** A dependency that keeps it from being the next in the serial order. */
  Optional<Dependency> unmet() {
    return dependencies.stream()
        .filter(dependency -> dependency.anyOf().stream().noneMatch(other -> other.isPlaced))
        .findFirst();
  }

  /** Makes it the next in the serial order. */
  void place() {
    isPlaced = true;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%s (%.6f to %.6f s, %s) %s",
        transaction.name(),
        transaction.call() / 1e9,
        transaction.end() / 1e9,
        transaction.status().word(),
        effect);
  }
}
