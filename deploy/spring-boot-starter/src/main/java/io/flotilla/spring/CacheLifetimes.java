package io.flotilla.spring;

import io.flotilla.client.FlotillaException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationStyle;

/**
 * The lifetimes of single caches. {@link FlotillaProperties.Cache} is public, so its constructor
 * cannot take them.
 *
 * @param timeToLiveOf how long an entry is kept, by the name of its cache
 */
@ConfigurationProperties("flotilla.cache")
record CacheLifetimes(@DefaultValue Map<String, String> timeToLiveOf) {
  /** Boot would skip a name with a dot in silence if it bound the durations itself. */
  Map<String, Duration> durations() {
    Map<String, Duration> durations = new TreeMap<>();
    timeToLiveOf.forEach((name, time) -> durations.put(name, parse(name, time)));
    return durations;
  }

  private static Duration parse(String name, String time) {
    try {
      return DurationStyle.detectAndParse(time.strip());
    } catch (IllegalArgumentException invalid) {
      throw new FlotillaException(
          FlotillaException.Code.INVALID_ARGUMENT,
          "flotilla.cache.time-to-live-of."
              + name
              + " is not a duration such as 5m: '"
              + time
              + "'");
    }
  }
}
