package io.flotilla.client.feed;

import com.google.protobuf.ByteString;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import java.time.Duration;
import java.util.Optional;

/**
 * What a feed delivers, and from where.
 *
 * @param prefix the keys that start with this; empty for all keys
 * @param start the position to start after, such as the token of a cut; empty for now
 * @param interval the time from one cut to the next
 * @param hasPrevious whether each change tells what its key held before
 */
public record FeedSpec(
    ByteString prefix, Optional<WatchToken> start, Duration interval, boolean hasPrevious) {
  /** The interval of a feed that names none. */
  public static final Duration INTERVAL_DEFAULT = Duration.ofSeconds(10);

  private static final Duration INTERVAL_MIN = Duration.ofMillis(1);
  private static final Duration INTERVAL_MAX = Duration.ofDays(1);

  /** All keys, from now. */
  public static FeedSpec all() {
    return prefix(ByteString.EMPTY);
  }

  /** The keys that start with {@code prefix}, from now. */
  public static FeedSpec prefix(ByteString prefix) {
    return new FeedSpec(prefix, Optional.empty(), INTERVAL_DEFAULT, false);
  }

  /** The same for a prefix in UTF-8. */
  public static FeedSpec prefix(String prefix) {
    return prefix(WatchSpec.prefix(prefix).key());
  }

  /** Starts with the first change after {@code position}. */
  public FeedSpec from(WatchToken position) {
    return new FeedSpec(prefix, Optional.of(position), interval, hasPrevious);
  }

  /** Takes a cut this often. Each cut pauses the cluster's writers briefly. */
  public FeedSpec every(Duration between) {
    return new FeedSpec(prefix, start, between, hasPrevious);
  }

  /** Also delivers previous values, on the terms of {@link WatchSpec#withPrevious}. */
  public FeedSpec withPrevious() {
    return new FeedSpec(prefix, start, interval, true);
  }

  /** Why no cluster accepts this feed; empty if it is valid. */
  public Optional<String> problem() {
    return interval.compareTo(INTERVAL_MIN) < 0 || interval.compareTo(INTERVAL_MAX) > 0
        ? Optional.of("the interval between cuts is 1 ms to 24 h")
        : WatchSpec.prefix(prefix).problem();
  }
}
