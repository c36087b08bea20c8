package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.redis.pages.PagedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Keeps each value in all fields of a Redis hash of several pages. A hash is whole or absent. */
final class RedisCollections extends MapResident {
  private static final String PREFIX = Home.PREFIX + "redis/";
  private static final int FIELDS = 40;
  private static final String PADDING = "-".repeat(PagedMap.PAGE_BYTES / 16);

  @Override
  void put(Home home, String name, String value) {
    List<String> command = new ArrayList<>(List.of("HSET", PREFIX + name));
    for (int field = 0; field < FIELDS; field++) {
      command.addAll(List.of(field + PADDING, value));
    }
    home.redis().apply(command);
  }

  @Override
  void delete(Home home, String name) {
    home.redis().apply(List.of("DEL", PREFIX + name));
  }

  @Override
  SortedMap<String, String> read(Home home) {
    SortedMap<String, String> values = new TreeMap<>();
    for (String key : home.redis().apply(List.of("KEYS", PREFIX + "*"))) {
      List<String> fields = home.redis().apply(List.of("HVALS", key));
      assertThat(fields).as("the hash %s", key).hasSize(FIELDS).containsOnly(fields.getFirst());
      values.put(key.substring(PREFIX.length()), fields.getFirst());
    }
    return values;
  }
}
