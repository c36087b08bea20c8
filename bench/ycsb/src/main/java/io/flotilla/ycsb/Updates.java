package io.flotilla.ycsb;

import static io.flotilla.ycsb.SharedClient.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The updates of one thread. Each is one write of its own, and keeps the fields that it does not
 * name.
 *
 * <p>An update of some fields must read the others. If all threads did that at once for a hot
 * record, one would win each round, and an unlucky one would starve. So the threads of this process
 * take turns in the order of their arrival. Only other processes can then cause a conflict, and
 * {@code atomically} gives priority to a transaction that keeps losing.
 */
final class Updates {
  /** So many that a record seldom shares its queue with a hot one. */
  private static final List<Lock> TURNS =
      Stream.<Lock>generate(() -> new ReentrantLock(/* fair= */ true)).limit(16_384).toList();

  /**
   * In an outage, each thread of a queue would otherwise wait for the timeouts of all before it.
   */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private final FlotillaClient client;
  private final boolean writesAllFields;
  private final Map<String, Set<String>> fieldsByTable = new HashMap<>();

  Updates(FlotillaClient client, boolean writesAllFields) {
    this.client = client;
    this.writesAllFields = writesAllFields;
  }

  /** Returns false, and writes nothing, if it has had to read the record and found none. */
  boolean update(String table, ByteString key, Map<String, byte[]> changed) {
    if (writesAllFields && areAllFields(table, key, changed.keySet())) {
      await(client.put(key, Records.encode(changed)));
      return true;
    }
    Lock turn = TURNS.get(Math.floorMod(key.hashCode(), TURNS.size()));
    if (!Uninterruptibles.tryLockUninterruptibly(turn, WAIT_MAX)) {
      throw new FlotillaException(
          FlotillaException.Code.BUSY, "an update has waited a minute for others of its record");
    }
    try {
      return merge(key, changed);
    } finally {
      turn.unlock();
    }
  }

  /** A table may have been loaded with a larger fieldcount, so its first record is checked. */
  private boolean areAllFields(String table, ByteString key, Set<String> names) {
    if (!fieldsByTable.containsKey(table)) {
      await(client.get(key))
          .ifPresent(value -> fieldsByTable.put(table, Set.copyOf(Records.decode(value).keySet())));
    }
    return Optional.ofNullable(fieldsByTable.get(table)).filter(names::containsAll).isPresent();
  }

  private boolean merge(ByteString key, Map<String, byte[]> changed) {
    return await(
        client.atomically(tx ->
            tx.get(key)
                .thenApply(found -> {
                  found.ifPresent(value -> tx.put(key, Records.with(value, changed)));
                  return found.isPresent();
                })));
  }
}
