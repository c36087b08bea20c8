package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Transaction;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The keys as a series of commands sees them: the rows that were read, under the writes of the
 * earlier commands. It notes which rows the commands depend on. Pure.
 */
final class Rows {

  /** The work after which no further command joins a commit. A unit takes about a nanosecond. */
  private static final long SHARED_WORK_MAX = 2_000_000;

  /**
   * The commands run on the loop of the node's groups, so even one transaction has a limit. A byte
   * of its replies counts as a unit too.
   */
  private static final long WORK_MAX = 32 << 20;

  /** What an existing key holds. */
  record Entry(ByteString value, Deadline deadline) {}

  private final Map<ByteString, GetResponse> stored;
  private final Map<ByteString, Long> times;
  private final long guessedMillis;
  private final Set<ByteString> lackingTime = new TreeSet<>(KeyOrder.UNSIGNED);
  private final Map<ByteString, Long> versionsRead = new TreeMap<>(KeyOrder.UNSIGNED);
  private final Map<ByteString, Optional<Entry>> written = new TreeMap<>(KeyOrder.UNSIGNED);
  private Optional<Trial> trial = Optional.empty();
  private Function<ByteString, GetResponse> standIn = key -> GetResponse.getDefaultInstance();
  private boolean lacksRows;
  private long work;

  /**
   * @param stored empty for a first run, which shows whether the commands need rows at all
   * @param times the time of the shards of those keys for which an earlier run has lacked it
   * @param guessedMillis lets a run go on without a time, so that it finds all that it lacks
   */
  Rows(Map<ByteString, GetResponse> stored, Map<ByteString, Long> times, long guessedMillis) {
    this.stored = stored;
    this.times = times;
    this.guessedMillis = guessedMillis;
  }

  /** The rows for jobs with scripts. */
  Rows(
      NavigableMap<ByteString, GetResponse> stored,
      Map<ByteString, Long> times,
      long guessedMillis,
      Trial trial) {
    this(stored, times, guessedMillis);
    this.trial = Optional.of(trial);
    this.standIn = key -> mostAlike(stored, key);
  }

  /** Keys with similar names have similar values, on which a script can usually go on. */
  private static GetResponse mostAlike(
      NavigableMap<ByteString, GetResponse> stored, ByteString key) {
    return Stream.of(stored.lowerEntry(key), stored.higherEntry(key))
        .filter(Objects::nonNull)
        .max(
            Comparator.comparingInt(
                row -> Arrays.mismatch(row.getKey().toByteArray(), key.toByteArray())))
        .map(Map.Entry::getValue)
        .orElse(GetResponse.getDefaultInstance());
  }

  Optional<Trial> trial() {
    return trial;
  }

  /** The time of this node, for a script that has no key whose shard it could ask. */
  long nodeMillis() {
    return guessedMillis;
  }

  static void checkLength(long valueBytes) {
    if (valueBytes > KeyLimits.VALUE_BYTES_MAX) {
      throw CommandError.ofPort(
          "string exceeds maximum allowed size (" + KeyLimits.VALUE_BYTES_MAX + " bytes)");
    }
  }

  /** The time of the key's shard, in milliseconds since 1970. Asking for it may cost a read. */
  LongSupplier time(ByteString key) {
    return () -> {
      if (!times.containsKey(key)) {
        lackingTime.add(key);
      }
      return times.getOrDefault(key, guessedMillis);
    };
  }

  Optional<Entry> get(ByteString key) {
    Optional<Entry> own = written.get(key);
    if (own != null) {
      return own.filter(entry -> !entry.deadline().hasPassed(time(key)));
    }
    GetResponse row = read(key);
    return row.getFound()
        ? Optional.of(new Entry(row.getValue(), Deadline.of(row)))
        : Optional.empty();
  }

  Optional<ByteString> value(ByteString key) {
    return get(key).map(Entry::value);
  }

  ByteString valueOrEmpty(ByteString key) {
    return value(key).orElse(ByteString.EMPTY);
  }

  boolean has(ByteString key) {
    return get(key).isPresent();
  }

  /** 0 for an absent key. Empty after a write, which gets its version only when it commits. */
  OptionalLong version(ByteString key) {
    return isWritten(key) ? OptionalLong.empty() : OptionalLong.of(read(key).getVersion());
  }

  private GetResponse read(ByteString key) {
    GetResponse row = stored.get(key);
    if (row == null) {
      lacksRows = true;
      return standIn.apply(key);
    }
    // SAFETY redis-reads-are-compared: another writer's change would be overwritten or missed
    versionsRead.put(key, row.getVersion());
    return row;
  }

  /** Sets a key. Its shard removes it if the deadline has passed. */
  void put(ByteString key, ByteString value, Deadline deadline) {
    checkLength(value.size());
    if (deadline.expiry().hasLease()) {
      // The new value is compared with the old one.
      charge(value.size() / Long.BYTES);
    }
    if (deadline.expiry().hasLease() && leasedWrite(key, value, deadline).isEmpty()) {
      throw CommandError.ofPort("the key has a lease, which this command cannot keep");
    }
    written.put(
        key,
        deadline.hasAlwaysPassed() ? Optional.empty() : Optional.of(new Entry(value, deadline)));
  }

  /** Sets the value of a key, and keeps its deadline. */
  void replace(ByteString key, ByteString value) {
    put(key, value, get(key).map(Entry::deadline).orElse(Deadline.NEVER));
  }

  /** Removes a key, and returns whether it existed. */
  boolean remove(ByteString key) {
    boolean exists = has(key);
    if (exists) {
      written.put(key, Optional.empty());
    }
    return exists;
  }

  /** Accounts for work that a command is about to do. */
  void charge(long units) {
    work += units;
    if (work > WORK_MAX) {
      throw CommandError.ofPort("the transaction computes or returns too much; split it");
    }
  }

  /** Runs several commands. If that throws, none of their writes remains. */
  Reply together(Supplier<Reply> commands) {
    Map<ByteString, Optional<Entry>> before = new LinkedHashMap<>(written);
    try {
      return commands.get();
    } catch (CommandError error) {
      // SAFETY redis-ended-scripts-leave-nothing: half of a script or an EXEC would commit
      written.clear();
      written.putAll(before);
      throw error;
    }
  }

  long work() {
    return work;
  }

  boolean hasWorkedEnough() {
    return work > SHARED_WORK_MAX || trial.filter(Trial::hasWorkedEnough).isPresent();
  }

  /** Whether a command has asked for a row that was not read. The run then means nothing. */
  boolean lacksRows() {
    return lacksRows;
  }

  /** The keys whose time a command has asked for in vain. With any, the run means nothing. */
  List<ByteString> lackingTime() {
    return List.copyOf(lackingTime);
  }

  /** The keys on whose rows the replies and writes depend. */
  List<ByteString> keysRead() {
    return List.copyOf(versionsRead.keySet());
  }

  /** The bytes of the values that the commands have left. */
  long writtenBytes() {
    long bytes = 0;
    for (Optional<Entry> entry : written.values()) {
      bytes += entry.isPresent() ? entry.get().value().size() : 0;
    }
    return bytes;
  }

  /**
   * Whether each write removes a key, or replaces a value that was read by one that is no longer.
   * An empty value does not count, because it may have passed the user's quota as a brief claim.
   */
  boolean addsNothing() {
    return written.entrySet().stream()
        .allMatch(write -> write.getValue().map(entry -> fits(write.getKey(), entry)).orElse(true));
  }

  private boolean fits(ByteString key, Entry entry) {
    int oldBytes = versionsRead.containsKey(key) ? read(key).getValue().size() : 0;
    return oldBytes > 0 && entry.value().size() <= oldBytes;
  }

  boolean isStored(ByteString key) {
    return stored.containsKey(key);
  }

  boolean isWritten(ByteString key) {
    return written.containsKey(key);
  }

  /** Whether the commands have left the key present, and it is not known to have existed. */
  boolean mayBeCreated(ByteString key) {
    return written.getOrDefault(key, Optional.empty()).isPresent()
        && versionsRead.getOrDefault(key, 0L) == 0;
  }

  /** The conditions under which the replies and writes are right. */
  List<Compare> compares() {
    List<Compare> compares = new ArrayList<>(versionsRead.size());
    versionsRead.forEach((key, version) -> compares.add(Transaction.version(key, version)));
    return compares;
  }

  /** One write for each key that the commands have changed, as the feature level allows it. */
  List<Write> writes(int level) {
    List<Write> writes = new ArrayList<>(written.size());
    written.forEach(
        (key, entry) ->
            writes.add(
                entry
                    .map(last -> write(key, last, level))
                    .orElseGet(() -> Transaction.delete(key))));
    return writes;
  }

  private Write write(ByteString key, Entry entry, int level) {
    Expiry expiry = entry.deadline().expiry();
    if (expiry.hasLease()) {
      return leasedWrite(key, entry.value(), entry.deadline()).orElseThrow();
    }
    Write put = Transaction.put(key, entry.value());
    if (entry.deadline().isNever()) {
      return put;
    }
    // A deadline that is given as a time is fixed, but the stored one may be provisional.
    boolean isKept =
        versionsRead.containsKey(key) && Deadline.of(read(key)).equals(entry.deadline());
    return isKept && level >= FeatureLevel.FIFTH
        ? Transaction.put(key, entry.value(), PutOptions.keepLifetime())
        : put.toBuilder().setExpiry(expiry).build();
  }

  /** A put would need the key of the lease, which no read returns. Other writes keep a lease. */
  private Optional<Write> leasedWrite(ByteString key, ByteString value, Deadline deadline) {
    GetResponse row = read(key);
    if (!Deadline.of(row).equals(deadline)) {
      return Optional.empty();
    }
    if (value.startsWith(row.getValue())) {
      return Optional.of(Transaction.append(key, value.substring(row.getValue().size())));
    }
    OptionalLong before = DecimalValue.parse(row.getValue());
    OptionalLong after = DecimalValue.parse(value);
    if (before.isEmpty() || after.isEmpty()) {
      return Optional.empty();
    }
    long delta = after.getAsLong() - before.getAsLong();
    return (delta < 0) == (after.getAsLong() < before.getAsLong())
        ? Optional.of(Transaction.increment(key, delta))
        : Optional.empty();
  }
}
