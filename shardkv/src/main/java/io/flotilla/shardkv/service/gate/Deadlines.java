package io.flotilla.shardkv.service.gate;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The deadlines that one call has met. Used within one step of the loop. */
final class Deadlines {
  /** What ends at a deadline: a key, or a lease with all its keys. */
  private record Owner(int shard, ByteString key, long lease) {}

  /** A deadline, and one key that ends then. */
  private record Met(long deadline, ByteString key) {}

  private final KvMachine machine;
  private final LinkedHashMap<Owner, Met> found = new LinkedHashMap<>();

  Deadlines(KvMachine machine) {
    this.machine = machine;
  }

  /** Adds the lifetime that a key of a served shard has now. */
  void addKey(int shard, ByteString key) throws StoreDamage {
    add(shard, key, RowHead.lifetimeOf(machine.reads().head(shard, key)));
  }

  /** Adds the leases that the writes of a part name, as far as their shards are served here. */
  void addLeases(Part part) throws StoreDamage {
    for (Branch branch : Branch.values()) {
      for (Part.Write write : part.writes(branch)) {
        int shard = write.key().shard();
        if (machine.shard(shard).phase().serves()) {
          add(shard, write.key().bytes(), new Lifetime(0, write.lease()));
        }
      }
    }
  }

  /**
   * Adds the lifetimes in the ranges of a part, up to the first range whose condition fails by its
   * number of keys. The later ones decide nothing, and a small request could name millions of keys
   * in them.
   */
  void addRanges(Part part) throws StoreDamage {
    for (Part.Span span : part.spans()) {
      if (addRange(span) > span.count()) {
        return;
      }
    }
  }

  /**
   * Adds the lifetimes in a range, if its shard is served here and has any. Returns the number of
   * keys that it has looked at.
   */
  int addRange(Part.Span span) throws StoreDamage {
    int shard = span.prefix().shard();
    ShardState state = machine.shard(shard);
    if (!state.phase().serves() || !state.tally().time().hasDeadlines()) {
      return 0;
    }
    List<KeyHead> keys = machine.reads().first(shard, span.range(), span.rowsMax());
    for (KeyHead each : keys) {
      add(shard, each.key(), each.head().lifetime());
    }
    return keys.size();
  }

  /** Returns the deadline; 0 if the lifetime has none. */
  long add(int shard, ByteString key, Lifetime lifetime) throws StoreDamage {
    long lease = lifetime.lease();
    long deadline = lease == 0 ? lifetime.expiresAt() : machine.reads().leaseDeadline(shard, lease);
    if (deadline != 0) {
      found.put(
          new Owner(shard, lease == 0 ? key : ByteString.EMPTY, lease), new Met(deadline, key));
    }
    return deadline;
  }

  boolean isEmpty() {
    return found.isEmpty();
  }

  /** The earliest deadline. There must be one. */
  long first() {
    return found.values().stream().mapToLong(Met::deadline).min().orElseThrow();
  }

  /** The keys that must be removed before the call is answered, one for each lease. */
  List<Part.Key> due(long millis) throws StoreDamage {
    return past(millis, false);
  }

  /** Whether a key has outlived its deadline because of a lock. */
  boolean anyHeldBack(long millis) throws StoreDamage {
    return !past(millis, true).isEmpty();
  }

  private List<Part.Key> past(long millis, boolean isHeld) throws StoreDamage {
    List<Part.Key> keys = new ArrayList<>();
    for (Map.Entry<Owner, Met> each : found.entrySet()) {
      Owner owner = each.getKey();
      if (each.getValue().deadline() <= millis
          && machine.isHeld(owner.shard(), owner.key(), owner.lease()) == isHeld) {
        keys.add(new Part.Key(owner.shard(), each.getValue().key()));
      }
    }
    return keys;
  }
}
