package io.flotilla.deploy.config;

import io.flotilla.base.FeatureLevel;
import io.flotilla.raft.ReplicaNumber;
import java.util.Optional;

/**
 * The least and the greatest value of a key, as a file would write them. A range has them for both
 * of its ends. A node works at each of them.
 *
 * @param advice follows the refusal of a value that is too small
 */
public record Bounds(String least, String greatest, String advice) {
  private static final String NUMBER_MAX = Integer.toString(Integer.MAX_VALUE);

  /** Eight times this still fits a long, which the bound on a node's log needs. */
  private static final String SIZE_MAX = "999999999GiB";

  /** The most whole hours that fit a long in nanoseconds. */
  private static final String DURATION_MAX = "2562047h";

  private Bounds(String least, String greatest) {
    this(least, greatest, "");
  }

  /** Empty for the keys that are not numbers, sizes or durations. */
  public static Optional<Bounds> of(Keys key) {
    return Optional.ofNullable(
        switch (key) {
          case NODE_ID -> new Bounds("1", Integer.toString(ReplicaNumber.NODE_MAX));
          case NODE_COUNT -> new Bounds("1", Integer.toString(ProcessConfig.NODES_MAX));
          case HEARTBEAT -> new Bounds("1us", "1h");
          // A leader waits ten timeouts for a silent member, and that must fit a long.
          case ELECTION -> new Bounds("3us", "10000d");
          case MEMORY -> new Bounds("16MiB", SIZE_MAX);
          case UNAPPLIED, CHECKPOINT_LOG -> new Bounds("1B", SIZE_MAX, "; 0 does not turn it off");
          case LOG_TAIL, WATCH_HISTORY, FEED_HISTORY_SIZE, DISK, DISK_RESERVE ->
              new Bounds("0B", SIZE_MAX);
          case WAITING_READS, LOGIN_CONNECTIONS -> new Bounds("1", NUMBER_MAX);
          case USER_REQUESTS -> new Bounds("0", NUMBER_MAX);
          case PASSWORD_DELAY -> new Bounds("0s", "1m");
          case LOGIN_BYTES -> new Bounds("16KiB", SIZE_MAX, ", to fit a handshake");
          case LOGIN_TIMEOUT, FEED_HISTORY_AGE -> new Bounds("1s", DURATION_MAX);
          case SLOW_OPERATION, REDIS_IDLE_TIMEOUT -> new Bounds("0s", DURATION_MAX);
          case REPLACE_AFTER ->
              new Bounds("1s", DURATION_MAX, "; 'placement.auto: false' turns it off");
          case GROUP_SIZE -> new Bounds("1MiB", SIZE_MAX, "; a large size turns it off");
          case FEATURE_LEVEL ->
              new Bounds(
                  Integer.toString(FeatureLevel.FLOOR), Integer.toString(FeatureLevel.LATEST));
          case USERS_STALE_AFTER -> new Bounds("5s", DURATION_MAX);
          default -> null;
        });
  }

  /** Returns {@code value}, which was read from {@code found}, if {@code key} may have it. */
  static long check(Keys key, Setting found, long value) throws ConfigException {
    Bounds bounds = of(key).orElseThrow();
    if (value < parse(key, bounds.least)) {
      throw found.wrong("'%s' must be at least %s%s", key.path(), bounds.least, bounds.advice);
    }
    if (value > parse(key, bounds.greatest)) {
      throw key == Keys.FEATURE_LEVEL
          ? found.wrong(
              "this release supports feature levels up to %s, not %d", bounds.greatest, value)
          : found.wrong("'%s' must be at most %s", key.path(), bounds.greatest);
    }
    return value;
  }

  private static long parse(Keys key, String text) {
    return switch (key.kind()) {
      case SIZE -> Sizes.parse(text).orElseThrow();
      case DURATION, RANGE -> Durations.parse(text).orElseThrow().toNanos();
      default -> Long.parseLong(text);
    };
  }
}
