package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FunctionRunner;
import io.flotilla.client.IdempotencyKey;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Lease;
import io.flotilla.client.Nesting;
import io.flotilla.client.PutOptions;
import io.flotilla.client.PutResult;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.ScanPage;
import io.flotilla.client.SumBounds;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.View;
import io.flotilla.client.atomically.CurrentRun;
import io.flotilla.client.coordination.Coordination;
import io.flotilla.client.coordination.HeldLock;
import io.flotilla.client.coordination.KeptLease;
import io.flotilla.client.coordination.PrefixCache;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.request.RangeRequests;
import io.flotilla.client.request.Requests;
import io.flotilla.client.request.Utf8;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.ScanRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads and writes keys in plain code. {@link KeyValueStore#blocking} returns one for text, and
 * {@link #typed} derives others. Immutable, thread-safe, and fit for virtual threads.
 *
 * <p>Each call means what the call of {@link KeyValueStore} with the same name means, and throws a
 * {@link FlotillaException} if it fails. An interrupt ends a call and stays set. The code is then
 * UNKNOWN_OUTCOME if a write was under way, and INTERRUPTED otherwise. On the client's own thread,
 * a call throws {@link IllegalStateException} and changes nothing.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class BlockingStore<K, V> implements Keyspace<K, V> {
  final KeyspaceLayout<K, V> layout;
  final Waits waits;
  private final KeyValueStore store;
  private final Optional<Duration> ttl;

  private BlockingStore(
      KeyValueStore store, Waits waits, KeyspaceLayout<K, V> layout, Optional<Duration> ttl) {
    this.store = store;
    this.waits = waits;
    this.layout = layout;
    this.ttl = ttl;
  }

  /**
   * For implementations of {@link KeyValueStore#blocking}.
   *
   * @param isOnLoop whether the calling thread is the one that completes the futures of the store
   */
  public static BlockingStore<String, String> over(KeyValueStore store, BooleanSupplier isOnLoop) {
    KeyspaceLayout<String, String> text =
        new KeyspaceLayout<>(ByteString.EMPTY, Codec.TEXT, Codec.TEXT);
    return new BlockingStore<>(store, new Waits(isOnLoop), text, Optional.empty());
  }

  /**
   * The keys below {@code prefix}, with other types. The prefix may be empty, and follows that of
   * this store. Keys, ranges, watches and the names of locks are all relative to it.
   */
  public <L, W> BlockingStore<L, W> typed(String prefix, Codec<L> keys, Codec<W> values) {
    return new BlockingStore<>(
        store, waits, new KeyspaceLayout<>(below(prefix), keys, values), ttl);
  }

  /**
   * Opens the table below {@code prefix}, which follows the prefix of this store. This makes no
   * request. A prefix with a {@code {tag}} keeps the whole table in one shard.
   *
   * @param indexes all that the table has or is about to get, if this process writes to it
   * @throws FlotillaException INVALID_ARGUMENT for a prefix with a brace but no tag, or for two
   *     indexes with one name
   */
  public <L, W> Table<L, W> table(
      String prefix, Codec<L> keys, Codec<W> values, List<Index<W>> indexes) {
    TableLayout<L, W> table = new TableLayout<>(below(prefix), keys, values, indexes);
    return new Table<>(
        table,
        new TableSource.OfStore(store, waits),
        new BlockingStore<>(store, waits, table.rows, ttl));
  }

  @Override
  public <L, W> BlockingStore<L, W> on(BlockingStore<L, W> other) {
    requireOwn(other.store, "store");
    return other;
  }

  /** The same store with another deadline for each call: above 0, at most 1 h. */
  public BlockingStore<K, V> withDeadline(Duration deadline) {
    return new BlockingStore<>(store.withDeadline(deadline), waits, layout, ttl);
  }

  /** The same store with or without {@link KeyValueStore#withConsistentReads consistent reads}. */
  public BlockingStore<K, V> withConsistentReads(boolean isOn) {
    return new BlockingStore<>(store.withConsistentReads(isOn), waits, layout, ttl);
  }

  /** The same store with another {@link Coordination#withTtl TTL} for locks and kept leases. */
  public BlockingStore<K, V> withLockTtl(Duration ttl) {
    return new BlockingStore<>(store, waits, layout, Optional.of(ttl));
  }

  /** Reads {@code key} linearizably. The result is empty if the key is absent. */
  @Override
  public Optional<V> get(K key) {
    return get(key, ReadLevel.LINEARIZABLE);
  }

  /** Reads {@code key} at the given consistency level. */
  public Optional<V> get(K key, ReadLevel level) {
    ByteString row = layout.key(key);
    return waits.read(() -> store.get(row, level)).map(value -> layout.valueOf(row, value));
  }

  /** The value of {@code key} with its version. */
  public Optional<Row<K, V>> getVersioned(K key) {
    ByteString row = layout.key(key);
    return waits.read(() -> store.getVersioned(row)).map(value -> new Row<>(layout, row, value));
  }

  /** Whether {@code key} exists. Its value is not transferred. */
  @Override
  public boolean exists(K key) {
    return waits.read(() -> store.exists(layout.key(key)));
  }

  /** Sets {@code key} to {@code value}, and returns its new version. */
  public long put(K key, V value) {
    return waits.write(() -> store.putVersioned(layout.key(key), layout.value(value)));
  }

  /** Sets {@code key} with a lifetime, and under a condition if the options have one. */
  public PutResult put(K key, V value, PutOptions options) {
    return waits.write(() -> store.put(layout.key(key), layout.value(value), options));
  }

  /** Sets {@code key} if its version is {@code version}; 0 means that it must be absent. */
  public PutResult putIfVersion(K key, V value, long version) {
    return waits.write(() -> store.putIfVersion(layout.key(key), layout.value(value), version));
  }

  /** Sets {@code key} if its bytes are those of {@code expected}; empty expects an absent key. */
  public PutResult compareAndSet(K key, Optional<V> expected, V value) {
    return waits.write(() ->
        store.compareAndSetVersioned(
            layout.key(key), expected.map(layout::value), layout.value(value)));
  }

  /** The same with a lifetime, such as {@link PutOptions#keepLifetime}. It says whether it did. */
  public boolean compareAndSet(K key, Optional<V> expected, V value, PutOptions options) {
    return waits.write(() ->
        store.compareAndSet(
            layout.key(key), expected.map(layout::value), layout.value(value), options));
  }

  /** Appends the bytes of {@code value}. An absent key counts as empty. */
  public void append(K key, V value) {
    waits.write(() -> store.append(layout.key(key), layout.value(value)));
  }

  /** Adds {@code delta} to a decimal number, and returns the sum. An absent key counts as 0. */
  public long increment(K key, long delta) {
    return waits.write(() -> store.increment(layout.key(key), delta));
  }

  /** The same, and a key that this call creates ends after {@code ttlIfNew}. */
  public long increment(K key, long delta, Duration ttlIfNew) {
    return waits.write(() -> store.increment(layout.key(key), delta, ttlIfNew));
  }

  /** The same if the sum is within {@code bounds}. Otherwise it changes nothing, and is empty. */
  public OptionalLong increment(K key, long delta, SumBounds bounds) {
    return waits.write(() -> store.increment(layout.key(key), delta, bounds));
  }

  /** Removes {@code key}, and says whether it existed. */
  public boolean delete(K key) {
    return waits.write(() -> store.delete(layout.key(key)));
  }

  /** Removes {@code key} if it exists with {@code version}, and says whether it did. */
  public boolean deleteIfVersion(K key, long version) {
    return waits.write(() -> store.deleteIfVersion(layout.key(key), version));
  }

  /** Reads many keys, but not as a snapshot. The result has those that exist, in the same order. */
  @Override
  public Map<K, V> getAll(Collection<K> keys) {
    return layout.getAll(
        keys, rows -> waits.read(() -> store.getAll(rows)), VersionedValue::valueOf);
  }

  /** Sets any number of keys, but not atomically. If one is invalid, none is set. */
  public void putAll(Map<K, V> rows) {
    Map<ByteString, ByteString> encoded = new LinkedHashMap<>();
    rows.forEach((key, value) -> encoded.put(layout.key(key), layout.value(value)));
    waits.write(() -> store.putAll(encoded));
  }

  /** Removes any number of keys, but not atomically. The result is the number that existed. */
  public int deleteAll(Collection<K> keys) {
    return waits.write(() -> store.deleteAll(keys.stream().map(layout::key).toList()));
  }

  /**
   * Removes the keys of {@code range}, and returns their number. It needs a prefix or a bound of
   * its own, also in a store that has a prefix.
   */
  public long deleteRange(Range range) {
    ScanRequest given = range.request();
    if (given.getPrefix().isEmpty() && given.getFrom().isEmpty() && given.getTo().isEmpty()) {
      throw Requests.invalid(RangeRequests.NEEDS_ALL);
    }
    return waits.write(() -> store.deleteRange(layout.range(range)));
  }

  /** Removes every key below the prefix of this store, and returns their number. */
  public long deleteEverything() {
    return waits.write(() ->
        layout.prefix().isEmpty()
            ? store.deleteEverything()
            : store.deleteRange(Range.prefix(layout.prefix())));
  }

  /**
   * The rows of {@code range} in the order of their keys' bytes. The stream reads a page whenever
   * it needs one, and need not be closed. {@link Range#first} limits the number of rows. A scan is
   * not a snapshot.
   */
  @Override
  public Stream<Row<K, V>> scan(Range range) {
    return Pages.stream(layout, range, this::read);
  }

  /**
   * The first page of {@code range}. It has up to {@code rows} rows, which is 1 to 10,000, and ends
   * earlier at 1 MiB.
   */
  public Page<K, V> page(Range range, int rows) {
    return Pages.page(layout, range, rows, Optional.empty(), this::read);
  }

  /**
   * The page that follows the one whose {@link Page#next} was {@code cursor}, in any process.
   *
   * @throws FlotillaException INVALID_ARGUMENT if the cursor is damaged, or is from a page with
   *     another prefix, bound or direction
   */
  public Page<K, V> page(Range range, int rows, String cursor) {
    return Pages.page(layout, range, rows, Pages.given(cursor), this::read);
  }

  /** Begins a range whose prefix and bounds are keys of this store. */
  public Bounds<K> bounds() {
    return new Bounds<>(layout, Range.all());
  }

  /** Counts the keys of {@code range}. */
  public long count(Range range) {
    return waits.read(() -> store.count(layout.range(range)));
  }

  /** Opens a view, whose reads all show one moment of this call. Close it when you are done. */
  public BlockingView<K, V> view() {
    return new BlockingView<>(waits.open(store::view, View::close), this);
  }

  /**
   * Runs {@code function} on this thread, commits its writes together, and returns its result. If a
   * key that it read has changed, it runs again, so it should have no other effects. If it throws,
   * nothing is written. Conflicts that last beyond the deadline end the call with BUSY.
   *
   * <p>In the function, a read or write on a store fails with INVALID_ARGUMENT: use the {@link Tx},
   * or {@link #independently}. A call of this method there does what the client's {@link Nesting}
   * says, and by default joins the transaction.
   */
  @Override
  public <T> T atomically(Function<Tx<K, V>, T> function) {
    return run(function, store::atomically);
  }

  /**
   * Like {@link #atomically(Function)}, but of all calls with this key only one commits. The others
   * return its result, which {@code results} stores. If the function throws, the key stays unused.
   * The prefix of this store does not apply to the key, but a store with another prefix cannot use
   * the key afterwards.
   */
  public <T> T atomically(IdempotencyKey key, Codec<T> results, Function<Tx<K, V>, T> function) {
    return run(function, each -> store.atomically(key.ofStore(layout.prefix()), results, each));
  }

  /** Like {@link #atomically}, but it commits by itself also in the function of another one. */
  public <T> T independently(Function<Tx<K, V>, T> function) {
    return run(function, store::independently);
  }

  <T> T run(Function<Tx<K, V>, T> function, CallerRuns.Start<T> start) {
    waits.admit();
    return new CallerRuns<>(scope -> function.apply(new Tx<>(scope, this))).runIn(start);
  }

  /** Like {@link #atomically}, for a function without a result. */
  @Override
  public void runAtomically(Consumer<Tx<K, V>> function) {
    Keyspace.super.runAtomically(function);
  }

  /**
   * Like {@link #atomically(IdempotencyKey, Codec, Function)}, for a function without a result.
   *
   * @return true if this call did the work, and false if another call with the key had done it
   */
  public boolean runAtomically(IdempotencyKey key, Consumer<Tx<K, V>> function) {
    return run(
        tx -> {
          function.accept(tx);
          return true;
        },
        each -> store.runAtomically(key.ofStore(layout.prefix()), each));
  }

  /** Executes a prepared transaction. It names whole keys, so this store must have no prefix. */
  public TransactionResult transact(Transaction transaction) {
    if (!layout.prefix().isEmpty()) {
      throw Requests.invalid("transact names whole keys, so it needs a store without a prefix");
    }
    return Requests.hasWrites(transaction.request())
        ? waits.write(() -> store.transact(transaction))
        : waits.read(() -> store.transact(transaction));
  }

  /** Watches a key or a prefix. The watch sees every write that begins after this call. */
  public BlockingWatch<K, V> watch(WatchSpec spec) {
    Watch watch = waits.open(() -> store.watch(layout.spec(spec)), Watch::close);
    return new BlockingWatch<>(watch, layout, waits);
  }

  /**
   * Starts a feed of changes and cuts, below the prefix of this store. Its events have whole keys
   * and bytes, which {@link #decode} converts.
   */
  public BlockingFeed feed(FeedSpec spec) {
    return new BlockingFeed(waits.open(() -> store.feed(layout.spec(spec)), Feed::close), waits);
  }

  /**
   * The changes of {@code batch} that are below the prefix of this store, with its types. So one
   * feed can serve several stores, which then reach each cut together.
   */
  public List<DecodedChange<K, V>> decode(FeedEvent.Changes batch) {
    return batch.changes().stream()
        .filter(change -> change.key().startsWith(layout.prefix()))
        .map(each ->
            new DecodedChange<>(
                layout,
                each.key(),
                each.storedBytes(),
                each.version(),
                each.isExpired(),
                each.isCollection(),
                each.previous()))
        .toList();
  }

  /** Gives an existing key another lifetime and a new version. The value stays. */
  public PutResult touch(K key, PutOptions options) {
    return waits.write(() -> store.touch(layout.key(key), options));
  }

  /** The time that {@code key} has left; empty if it is absent or does not expire. */
  public Optional<Duration> timeToLive(K key) {
    return waits.read(() -> store.timeToLive(layout.key(key)));
  }

  /** Creates a lease that you renew yourself, for {@code key} and the keys with its tag. */
  public Lease grantLease(K key, Duration ttl) {
    return waits.write(() -> store.grantLease(layout.key(key), ttl));
  }

  /** Starts the TTL of a lease again. The result is false if the lease and its keys are gone. */
  public boolean keepAlive(Lease lease) {
    return waits.write(() -> store.keepAlive(lease));
  }

  /** Removes a lease and its keys atomically, and says whether the lease existed. */
  public boolean revoke(Lease lease) {
    return waits.write(() -> store.revoke(lease));
  }

  /** Creates a lease that renews itself, for {@code key} and the keys with its tag. */
  public KeptLease lease(K key) {
    return waits.open(() -> coordination().lease(layout.key(key)), KeptLease::close);
  }

  /**
   * Waits for a lock, in the order of arrival. {@link Tx#fence} guards the holder's writes. A lock
   * is not reentrant: the client logs a warning if a thread keeps waiting for one that it has
   * taken.
   *
   * @throws IllegalStateException if the JDK runs the calling task on top of the lock's holder
   */
  public HeldLock lock(String name) {
    return campaign(name, "");
  }

  /** The same, but empty if others still have the lock after {@code wait}, which may be zero. */
  public Optional<HeldLock> tryLock(String name, Duration wait) {
    if (TakenLocks.isHeldBeneath(store, name(name))) {
      return Optional.empty();
    }
    return waits
        .open(
            () -> coordination().tryLock(name(name), wait), lock -> lock.ifPresent(HeldLock::close))
        .map(lock -> TakenLocks.noted(name(name), lock));
  }

  /**
   * The same lock as a {@link java.util.concurrent.locks.Lock}, which a thread owns and may take
   * again. This call does not take it.
   */
  public FencedLock reentrantLock(String name) {
    return new FencedLock(this, name, store, name(name));
  }

  /** Waits to become the leader of an election, under the name {@code candidate}. */
  public HeldLock campaign(String election, String candidate) {
    String name = name(election);
    if (TakenLocks.isHeldBeneath(store, name)) {
      throw Waits.deadlock("the lock " + name);
    }
    HeldLock won =
        waits.open(
            () -> TakenLocks.watched(store, name, coordination().campaign(name, candidate)),
            HeldLock::close);
    return TakenLocks.noted(name, won);
  }

  /** The leader of an election, or the holder of a lock; empty if there is none. */
  public Optional<Coordination.Leader> leader(String election) {
    return waits.read(() -> CurrentRun.apart(() -> coordination().leader(name(election))));
  }

  /** Loads all keys that start with {@code prefix}, and keeps them fresh until it is closed. */
  public CachedKeys<K, V> cache(String prefix) {
    PrefixCache cache = waits.open(() -> coordination().cache(below(prefix)), PrefixCache::close);
    return new CachedKeys<>(cache, layout, waits);
  }

  /** For a transaction or view, which keeps its own way to the client. */
  <L, W> BlockingStore<L, W> withLayoutOf(BlockingStore<L, W> other) {
    return new BlockingStore<>(store, waits, on(other).layout, ttl);
  }

  /** Another client may belong to another cluster, where the same keys mean something else. */
  void requireOwn(KeyValueStore other, String what) {
    if (!FunctionRunner.isSameClient(store, other)) {
      throw Requests.invalid("the " + what + " belongs to another client; nothing was changed");
    }
  }

  private ScanPage read(Range page) {
    return waits.read(() -> store.scan(page));
  }

  private Coordination coordination() {
    return ttl.map(store.coordination()::withTtl).orElseGet(store::coordination);
  }

  private ByteString below(String text) {
    return layout.prefix().concat(Utf8.encode(text));
  }

  private String name(String name) {
    return below(name).toStringUtf8();
  }
}
