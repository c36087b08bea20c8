package io.flotilla.recipes;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.PutOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Sessions that end when they have not been used for {@code idle}. */
record SessionCache(KeyValueStore store, Duration idle) {
  /** Returns the id of a new session. */
  String open(String data) {
    String id = UUID.randomUUID().toString();
    store.put(key(id), copyFromUtf8(data), PutOptions.ttl(idle)).join();
    return id;
  }

  /** Reads a session and extends it. Unlike a put, a touch cannot revive a closed session. */
  Optional<String> use(String id) {
    if (!store.touch(key(id), idle).join()) {
      return Optional.empty();
    }
    return store.get(key(id)).join().map(ByteString::toStringUtf8);
  }

  /** Changes the data of a session without extending it. False if it has ended. */
  boolean change(String id, UnaryOperator<String> change) {
    String key = key(id).toStringUtf8();
    return store
        .blocking()
        .atomically(tx -> {
          Optional<String> data = tx.get(key);
          data.ifPresent(old -> tx.put(key, change.apply(old), PutOptions.keepLifetime()));
          return data.isPresent();
        });
  }

  void close(String id) {
    store.delete(key(id)).join();
  }

  private static ByteString key(String id) {
    return copyFromUtf8("session/" + id);
  }
}
