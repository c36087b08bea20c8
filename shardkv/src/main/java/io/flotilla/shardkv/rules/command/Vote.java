package io.flotilla.shardkv.rules.command;

import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.store.row.Row;
import java.util.List;
import java.util.Optional;

/**
 * What a part finds in its keys at one moment.
 *
 * @param unmet one of its conditions that does not hold; empty if all hold
 * @param rows one for each key that it reads; empty where the key is absent. They end with the
 *     first that does not {@linkplain #fits fit}
 */
public record Vote(Optional<Unmet> unmet, List<Optional<Row>> rows) {
  /** Bytes of the values in one answer. */
  public static final int BYTES_MAX = KeyLimits.VALUE_BYTES_MAX;

  /** Whether all conditions hold. */
  public boolean holds() {
    return unmet.isEmpty();
  }

  /** Whether the values fit into one answer. */
  public boolean fits() {
    long bytes = 0;
    for (Optional<Row> row : rows) {
      bytes += row.isPresent() ? row.get().value().size() : 0;
    }
    return bytes <= BYTES_MAX;
  }
}
