package io.flotilla.recipes;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.flotilla.client.Transaction.version;
import static io.flotilla.client.Transaction.when;

import com.google.protobuf.ByteString;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Lease;
import io.flotilla.client.PutOptions;
import io.flotilla.client.PutResult;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.Write;
import java.time.Duration;
import java.util.Optional;

/** A lock that ends with its owner's lease, and gives each owner a higher fencing token. */
record FencedLock(KeyValueStore store, ByteString key, Duration ttl) {
  /** Pass {@code token} to other systems. They must refuse a token below the highest they saw. */
  record Hold(Lease lease, long token) {}

  /** Waits for the lock. The watch starts before the first try, so no release is missed. */
  Hold acquire(String owner) {
    try (Watch changes = store.watch(WatchSpec.key(key)).join()) {
      Optional<Hold> hold = tryAcquire(owner);
      while (hold.isEmpty()) {
        changes.next().join();
        hold = tryAcquire(owner);
      }
      return hold.get();
    }
  }

  Optional<Hold> tryAcquire(String owner) {
    Lease lease = store.grantLease(key, ttl).join();
    PutResult result =
        store.put(key, copyFromUtf8(owner), PutOptions.lease(lease).ifAbsent()).join();
    if (!result.stored()) {
      store.revoke(lease).join();
      return Optional.empty();
    }
    return Optional.of(new Hold(lease, result.version()));
  }

  /** Call this about three times per TTL. False means that the lock is lost. */
  boolean renew(Hold hold) {
    return store.keepAlive(hold.lease()).join();
  }

  /** Writes only if the lock is still held. An owner may have paused beyond its lease. */
  boolean write(Hold hold, Write... writes) {
    return store.transact(when(version(key, hold.token())).then(writes)).join().succeeded();
  }

  /** Never frees the lock of a later owner. */
  void release(Hold hold) {
    store.revoke(hold.lease()).join();
  }
}
