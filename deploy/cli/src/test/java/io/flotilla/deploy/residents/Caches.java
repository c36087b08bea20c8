package io.flotilla.deploy.residents;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.coordination.PrefixCache;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads its keys from a cache. Once that has caught up, it equals the cluster. */
final class Caches extends MapResident {
  private static final String PREFIX = Home.PREFIX + "caches/";

  private Optional<PrefixCache> cache = Optional.empty();

  @Override
  public void open(Home home) {
    cache = Optional.of(home.await(home.client().coordination().cache(copyFromUtf8(PREFIX))));
  }

  @Override
  void put(Home home, String name, String value) {
    home.store().put(PREFIX + name, value);
  }

  @Override
  void delete(Home home, String name) {
    home.store().delete(PREFIX + name);
  }

  @Override
  SortedMap<String, String> read(Home home) {
    home.await(cache.orElseThrow().catchUp(Site.WAIT));
    SortedMap<String, String> cached = new TreeMap<>();
    cache
        .orElseThrow()
        .rows()
        .forEach((key, row) ->
            cached.put(key.substring(PREFIX.length()).toStringUtf8(), row.value().toStringUtf8()));
    assertThat(cached).as("the cache").isEqualTo(home.valuesBelow(PREFIX));
    return cached;
  }
}
