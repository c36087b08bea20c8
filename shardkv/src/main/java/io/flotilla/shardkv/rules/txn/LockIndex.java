package io.flotilla.shardkv.rules.txn;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.store.row.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The locks of a group, by id and by key. Absent keys are locked like present ones. */
public final class LockIndex {
  private record Holder(Lock lock, boolean isWrite) {}

  private final TreeMap<Lock.Id, Lock> byId = new TreeMap<>();
  private final TreeMap<ByteString, List<Holder>> byKey = new TreeMap<>(KeyOrder.UNSIGNED);

  public void add(Lock lock) {
    byId.put(lock.id(), lock);
    for (Part.Claim claim : lock.prepare().part().claims()) {
      byKey
          .computeIfAbsent(claim.key().bytes(), key -> new ArrayList<>(2))
          .add(new Holder(lock, claim.isWrite()));
    }
  }

  public void remove(Lock lock) {
    byId.remove(lock.id());
    for (Part.Claim claim : lock.prepare().part().claims()) {
      List<Holder> holders = byKey.get(claim.key().bytes());
      if (holders != null
          && holders.removeIf(holder -> holder.lock().id().equals(lock.id()))
          && holders.isEmpty()) {
        byKey.remove(claim.key().bytes());
      }
    }
  }

  public boolean isEmpty() {
    return byId.isEmpty();
  }

  public Collection<Lock> all() {
    return Collections.unmodifiableCollection(byId.values());
  }

  public Optional<Lock> get(Lock.Id id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** Whether any lock reads or writes {@code key}. */
  public boolean isLocked(ByteString key) {
    return !byKey.isEmpty() && byKey.containsKey(key);
  }

  /** How many locked writes may give their key this lease. */
  public int putsUnder(int shard, long lease) {
    int puts = 0;
    for (Lock lock : byId.subMap(firstIn(shard), firstIn(shard + 1)).values()) {
      for (Branch branch : Branch.values()) {
        for (Part.Write write : lock.prepare().part().writes(branch)) {
          puts += write.lease() == lease ? 1 : 0;
        }
      }
    }
    return puts;
  }

  private static Lock.Id firstIn(int shard) {
    return new Lock.Id(shard, new TransactionId(-1, 0, 0));
  }

  /** The locks that conflict with {@code claim}. */
  public List<Lock> blocking(Part.Claim claim) {
    List<Lock> blocking = new ArrayList<>(0);
    for (Holder holder : byKey.getOrDefault(claim.key().bytes(), List.of())) {
      // SAFETY only-readers-share-a-key: a write conflicts with every other use
      if (claim.isWrite() || holder.isWrite()) {
        blocking.add(holder.lock());
      }
    }
    return blocking;
  }

  /** Whether a lock conflicts with a key of {@code part}. */
  public boolean blocks(Part part) {
    if (!isEmpty()) {
      for (Part.Claim claim : part.claims()) {
        if (!blocking(claim).isEmpty()) {
          return true;
        }
      }
    }
    return false;
  }

  /** The locks that may write a key in {@code range}. */
  public List<Lock> writing(KeyRange range) {
    return byKey.tailMap(range.from()).entrySet().stream()
        .takeWhile(entry -> range.isBelowEnd(entry.getKey()))
        .flatMap(entry -> entry.getValue().stream())
        .filter(Holder::isWrite)
        .map(Holder::lock)
        .toList();
  }
}
