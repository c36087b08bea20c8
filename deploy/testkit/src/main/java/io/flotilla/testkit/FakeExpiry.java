package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.client.FlotillaException;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.LeaseRequest;
import io.flotilla.v1.LeaseResponse;
import io.flotilla.v1.PutIfVersionResponse;
import io.flotilla.v1.PutWithRequest;
import io.flotilla.v1.TouchRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The fake's clock, lifetimes and leases. */
final class FakeExpiry {
  private final FakeRows rows;
  private final Map<Long, Held> leases = new TreeMap<>();
  private long lastLease;
  private Instant now;

  private record Held(ByteString key, long ttlMillis, long dueMillis) {}

  FakeExpiry(FakeRows rows, Instant start) {
    this.rows = rows;
    this.now = start;
  }

  Instant now() {
    return now;
  }

  long nowMillis() {
    return now.toEpochMilli();
  }

  void advance(Duration time) {
    now = now.plus(time);
    rows.all().values().stream()
        .filter(row -> isDue(dueMillis(row)))
        .sorted(Comparator.comparingLong(this::dueMillis))
        .toList()
        .forEach(row -> rows.expire(row.getKey()));
    leases.values().removeIf(lease -> isDue(lease.dueMillis()));
  }

  /** When the row or its lease ends; 0 if never. */
  long dueMillis(KeyValue row) {
    Held lease = leases.get(row.getLease());
    return lease == null ? row.getExpiresAtMs() : lease.dueMillis();
  }

  /** The largest value if the key does not expire. */
  long millisToLive(ByteString key) {
    long due = dueMillis(rows.get(key));
    return due == 0 ? Long.MAX_VALUE : due - nowMillis();
  }

  PutIfVersionResponse put(PutWithRequest put) {
    KeyValue old = rows.get(put.getKey());
    boolean matches = !put.hasIfVersion() || put.getIfVersion() == old.getVersion();
    return write(old, matches, put.getValue(), put.getExpiry());
  }

  PutIfVersionResponse touch(TouchRequest touch) {
    KeyValue old = rows.get(touch.getKey());
    boolean matches = !touch.hasIfVersion() || touch.getIfVersion() == old.getVersion();
    return write(old, matches && rows.has(old.getKey()), old.getValue(), touch.getExpiry());
  }

  LeaseResponse lease(LeaseRequest request) {
    if (request.hasGrantTtlMs()) {
      return renew(++lastLease, request.getKey(), request.getGrantTtlMs());
    }
    long id = request.hasRevoke() ? request.getRevoke() : request.getKeepAlive();
    Optional<Held> lease = find(id, request.getKey());
    if (lease.isEmpty()) {
      return LeaseResponse.getDefaultInstance();
    } else if (request.hasKeepAlive()) {
      long ttlMillis = lease.get().ttlMillis();
      return renew(id, request.getKey(), ttlMillis).toBuilder().setTtlMs(ttlMillis).build();
    }
    keysOf(id).forEach(rows::expire);
    leases.remove(id);
    return LeaseResponse.newBuilder().setId(id).build();
  }

  private PutIfVersionResponse write(
      KeyValue old, boolean matches, ByteString value, Expiry expiry) {
    requireLease(expiry);
    PutIfVersionResponse.Builder response = PutIfVersionResponse.newBuilder().setStored(matches);
    if (!matches) {
      return response.setVersion(old.getVersion()).build();
    }
    requireRoom(old.getLease(), expiry, 1);
    KeyValue row = row(old, value, expiry);
    if (isDue(row.getExpiresAtMs())) {
      rows.expire(old.getKey());
    } else {
      response.setVersion(rows.put(row.toBuilder()));
    }
    return response.build();
  }

  /** The row that a put makes of {@code old} now. It may be due already. */
  KeyValue row(KeyValue old, ByteString value, Expiry expiry) {
    if (expiry.hasKeep()) {
      return old.toBuilder().setValue(value).build();
    }
    return KeyValue.newBuilder()
        .setKey(old.getKey())
        .setValue(value)
        .setExpiresAtMs(expiry.hasTtlMs() ? nowMillis() + expiry.getTtlMs() : expiry.getAtMs())
        .setLease(expiry.getLease().getId())
        .build();
  }

  void requireLease(Expiry expiry) {
    long lease = expiry.getLease().getId();
    if (expiry.hasLease() && find(lease, expiry.getLease().getKey()).isEmpty()) {
      throw new FlotillaException(
          FlotillaException.Code.LEASE_EXPIRED, "the lease has expired or was revoked");
    }
  }

  /** Checks that a key whose lease is {@code holder} can be one of {@code joining} new keys. */
  void requireRoom(long holder, Expiry expiry, long joining) {
    long lease = expiry.getLease().getId();
    if (expiry.hasLease() && holder != lease) {
      Refusals.require(holder == 0, "the key already has another lease");
      Refusals.require(
          keysOf(lease).size() + joining <= ExpiryLimits.LEASE_KEYS_MAX,
          "a lease has at most "
              + ExpiryLimits.LEASE_KEYS_MAX
              + " keys, counting those that it has and each put that names it");
    }
  }

  private LeaseResponse renew(long id, ByteString key, long ttlMillis) {
    leases.put(id, new Held(key, ttlMillis, nowMillis() + ttlMillis));
    return LeaseResponse.newBuilder().setId(id).build();
  }

  private Optional<Held> find(long id, ByteString key) {
    return Optional.ofNullable(leases.get(id)).filter(lease -> lease.key().equals(key));
  }

  private List<ByteString> keysOf(long lease) {
    return rows.all().values().stream()
        .filter(row -> row.getLease() == lease)
        .map(KeyValue::getKey)
        .toList();
  }

  boolean isDue(long dueMillis) {
    return dueMillis != 0 && dueMillis <= nowMillis();
  }
}
