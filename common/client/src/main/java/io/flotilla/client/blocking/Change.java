package io.flotilla.client.blocking;

import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.WatchToken;

/** One change of a key that a watch has got. */
public final class Change<K, V> extends DecodedChange<K, V> {
  private final WatchToken token;

  Change(KeyspaceLayout<K, V> layout, KeyChange change) {
    super(
        layout,
        change.key(),
        change.storedBytes(),
        change.version(),
        change.isExpired(),
        change.isCollection(),
        change.previous());
    this.token = change.token();
  }

  /** Resumes a watch after this change. */
  public WatchToken token() {
    return token;
  }
}
