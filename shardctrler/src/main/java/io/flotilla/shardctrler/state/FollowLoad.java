package io.flotilla.shardctrler.state;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What placement may move to even out the load. */
public enum FollowLoad {
  OFF,
  LEADERS,
  /** Leaders first, and then shards and replicas. */
  ALL;

  /** The name in commands, messages and checkpoints. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<FollowLoad> of(String label) {
    return Stream.of(values()).filter(each -> each.label().equals(label)).findAny();
  }
}
