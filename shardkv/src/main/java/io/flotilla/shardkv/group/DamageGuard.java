package io.flotilla.shardkv.group;

import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Blocks all access to a store after its first damage, because a command may have been half
 * applied. The damage is reported once. On the group's loop.
 */
final class DamageGuard {
  private Optional<StoreDamage> damage = Optional.empty();
  private Consumer<StoreDamage> onDamage =
      found -> {
        throw new IllegalStateException("no damage listener is set", found);
      };

  /** An access to the store. */
  interface Query<T> {
    T ask() throws StoreDamage;
  }

  /** Sets the damage listener. */
  void listen(Consumer<StoreDamage> listener) {
    onDamage = listener;
  }

  /** The first damage found, if any. */
  Optional<StoreDamage> damage() {
    return damage;
  }

  /** Records damage. */
  void lost(StoreDamage found) {
    if (damage.isEmpty()) {
      damage = Optional.of(found);
      onDamage.accept(found);
    }
  }

  /** Runs {@code query}, or throws the damage found earlier. */
  <T> T ask(Query<T> query) throws StoreDamage {
    if (damage.isPresent()) {
      throw damage.get();
    }
    try {
      return query.ask();
    } catch (StoreDamage found) {
      lost(found);
      throw found;
    }
  }
}
