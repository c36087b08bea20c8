package io.flotilla.client.watch;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.Internal;
import io.flotilla.v1.EraMark;
import io.flotilla.v1.KeyEvent;
import java.util.List;

/** Receives the results of a {@link Watcher}, on the loop. Not for applications. */
public interface WatchSink {
  /** The watch has started, and will deliver every change after {@code token}. */
  void started(WatchToken token);

  /** Whether it takes changes now. After false, it must call {@link Watcher#resume}. */
  boolean hasRoom();

  /** Shows the messages of the changes that the next call of {@link #advanced} brings. */
  default void read(List<KeyEvent> events) {}

  /** Takes the changes up to {@code token}. There may be none. */
  void advanced(List<KeyChange> changes, WatchToken token);

  /** A shard has had no reachable leader for a whole deadline. The watcher keeps trying. */
  default void stalled(String cause) {}

  /** The watch is over. */
  void failed(FlotillaException failure);

  /** The eras that begin among the changes that come next. */
  @Internal
  default void entered(List<EraMark> eras) {}
}
