package io.flotilla.deploy.residents;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.copies.CopySeams;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * What an application has of its cluster, in virtual or in real time.
 *
 * @param store the blocking face of {@code client}
 * @param seams how the application waits
 * @param redis sends a command to the Redis port, and returns the strings of its reply
 * @param login a client with a user's own rights
 */
record Home(
    FlotillaClient client,
    BlockingStore<String, String> store,
    CopySeams seams,
    Duration lockTtl,
    Function<List<String>, List<String>> redis,
    Function<String, FlotillaClient> login) {
  /** All keys of the residents begin with this, except their receipts. */
  static final String PREFIX = "app/";

  <T> T await(CompletableFuture<T> call) {
    return seams.await(call);
  }

  /** The code with which a call fails, if it does. */
  Optional<FlotillaException.Code> failureOf(CompletableFuture<?> call) {
    try {
      await(call);
      return Optional.empty();
    } catch (FlotillaException failure) {
      return Optional.of(failure.code());
    }
  }

  /** The values of the keys below a prefix, by the rest of each key. */
  SortedMap<String, String> valuesBelow(String prefix) {
    SortedMap<String, String> values = new TreeMap<>();
    store
        .scan(Range.prefix(prefix))
        .forEach(row -> values.put(row.key().substring(prefix.length()), row.value()));
    return values;
  }
}
