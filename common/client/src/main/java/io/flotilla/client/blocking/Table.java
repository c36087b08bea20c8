package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Lease;
import io.flotilla.client.PutOptions;
import io.flotilla.client.PutResult;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.View;
import io.flotilla.client.Written;
import io.flotilla.client.atomically.CurrentRun;
import io.flotilla.client.blocking.TableTx.Decision;
import io.flotilla.client.coordination.KeptLease;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Rows with {@linkplain Index indexes}, which each write changes atomically with its row. {@link
 * BlockingStore#table} opens one. Thread-safe; keep it, because its first calls cost more.
 *
 * <pre>{@code
 * Index<Job> byOwner = Index.of("owner", job -> Tuple.of(job.owner(), job.due()));
 * Table<String, Job> jobs = store.table("job/", Codec.TEXT, JOB_CODEC, List.of(byOwner));
 * jobs.put("7", job);
 * Stream<Row<String, Job>> found = jobs.find(byOwner, Tuple.of("ada"));
 * }</pre>
 *
 * <p>The table stores which indexes it has, and a writer that lacks one fails with NO_INDEX. A new
 * table gets the indexes of its first writer, and {@link #build} adds others. Each call means what
 * the call of {@link BlockingStore} with the same name means.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Table<K, V> extends TableReader<K, V> {
  final TableSource.OfStore store;
  private final BlockingStore<K, V> rows;

  Table(TableLayout<K, V> layout, TableSource.OfStore store, BlockingStore<K, V> rows) {
    super(layout, store, new AtomicReference<>(Optional.empty()));
    this.store = store;
    this.rows = rows;
  }

  /**
   * Sets a row, and returns its new version. That is 0 in the rare case in which {@link
   * Written#version} is empty.
   *
   * @throws FlotillaException DUPLICATE if another row has its tuple in a unique index, NO_INDEX if
   *     this writer lacks an index, and INVALID_ARGUMENT if an index function throws or an entry is
   *     too long. Nothing is written then.
   */
  public long put(K key, V value) {
    Write put = Transaction.put(layout.rows.key(key), layout.rows.value(value));
    return write(put.getKey(), any -> Optional.of(put)).version();
  }

  /**
   * Sets a row with a lifetime, and under a condition if the options have one. A lease needs a row
   * with a {@code {tag}} that all its entries can have too.
   */
  public PutResult put(K key, V value, PutOptions options) {
    ByteString row = layout.rows.key(key);
    Write put = Transaction.put(row, layout.rows.value(value), options.withoutCondition());
    return write(row, before -> Optional.of(put).filter(any -> options.admits(versionOf(before))));
  }

  /** Gives an existing row another lifetime and a new version. The value stays. */
  public PutResult touch(K key, PutOptions options) {
    ByteString row = layout.rows.key(key);
    return write(
        row,
        before ->
            before
                .filter(old -> options.admits(old.version()))
                .map(old -> Transaction.put(row, old.valueOf(row), options.withoutCondition())));
  }

  /** Removes a row, and says whether it existed. */
  public boolean delete(K key) {
    ByteString row = layout.rows.key(key);
    return write(row, before -> before.map(any -> Transaction.delete(row))).stored();
  }

  /** Removes a row if it exists with {@code version}, and says whether it did. */
  public boolean deleteIfVersion(K key, long version) {
    ByteString row = layout.rows.key(key);
    Write delete = Transaction.delete(row);
    return write(row, before -> before.filter(old -> old.version() == version).map(any -> delete))
        .stored();
  }

  /** The time that a row has left; empty if it is absent or does not expire. */
  public Optional<Duration> timeToLive(K key) {
    return rows.timeToLive(key);
  }

  /** Creates a lease that you renew yourself, for the rows with the tag of {@code key}. */
  public Lease grantLease(K key, Duration ttl) {
    return rows.grantLease(key, ttl);
  }

  /** Creates a lease that renews itself, for the rows with the tag of {@code key}. */
  public KeptLease lease(K key) {
    return rows.lease(key);
  }

  /** Short for {@link BlockingStore#atomically} with {@link Tx#on(Table)}. */
  public <T> T atomically(Function<TableTx<K, V>, T> function) {
    return rows.atomically(tx -> function.apply(tx.on(this)));
  }

  /**
   * Adds an index to the table, beside live writers, and returns when queries can use it. From its
   * start on, writers that lack the index are refused, so call it after the deployment. Repeat it
   * after any failure. On an index that is ready, it repairs the entries while queries go on.
   *
   * @throws FlotillaException DUPLICATE, INVALID_ARGUMENT or UNREADABLE with the rows that cannot
   *     be indexed, after which the index is unready; NO_INDEX if it is dropped meanwhile
   */
  public void build(Index<V> index) {
    layout.requireDeclared(index);
    upkeep().build(index);
  }

  /**
   * Removes an index and its entries, so that writers no longer need it. Call it before you deploy
   * code that lacks the index, and repeat it after any failure.
   *
   * @return whether the table had the index
   */
  public boolean drop(String name) {
    return upkeep().drop(Index.checkedName(name));
  }

  /**
   * Compares the rows with the entries of all indexes, in a view. This finds what a plain store or
   * a changed index function has done, which {@link #build} repairs.
   *
   * @return the first 100 differences as text. An index that is not ready is one.
   */
  public List<String> verify() {
    View view = store.waits().open(store.store()::view, View::close);
    try (BlockingView<K, V> opened = new BlockingView<>(view, rows)) {
      return new IndexCheck<>(opened.on(this), new TableSource.OfView(view, store.waits())).run();
    }
  }

  private IndexUpkeep<K, V> upkeep() {
    requireNoTransaction();
    return new IndexUpkeep<>(this, rows.withConsistentReads(false));
  }

  private PutResult write(ByteString row, Decision decision) {
    requireNoTransaction();
    if (guess().isEmpty() && definition().isEmpty()) {
      decision.apply(Optional.empty()).ifPresent(this::createFor);
    }
    return guess()
        .filter(this::allowsBlindEntries)
        .flatMap(guess -> writeAtOnce(row, decision, guess))
        .orElseGet(() -> writeInRuns(row, decision));
  }

  /**
   * Stores the first definition, unless {@code write} is invalid. As a part of each write, this
   * would line up all writers that start together in transactions across shards.
   */
  private void createFor(Write write) {
    TableDefinition first = storedOrFirst();
    var _ = new RowChange<>(layout, Optional.empty(), write, write.getExpiry()).moves(first);
    store.waits().write(() -> store.store().putIfVersion(layout.firstCopy(), first.bytes(), 0));
  }

  /** A unique entry must be read first. A guess that refuses this writer may be out of date. */
  private boolean allowsBlindEntries(TableDefinition guess) {
    return guess.indexes().stream().allMatch(each -> !each.isUnique() && layout.declares(each));
  }

  /**
   * One read and one commit. Empty if the write needs more reads, is refused, or has a failed
   * compare.
   */
  private Optional<PutResult> writeAtOnce(
      ByteString row, Decision decision, TableDefinition guess) {
    Optional<VersionedValue> before = source.get(row);
    Optional<Write> write = decision.apply(before);
    if (write.isEmpty()) {
      return Optional.of(new PutResult(false, versionOf(before)));
    } else if (write.get().getExpiry().hasKeep()) {
      return Optional.empty();
    }
    RowChange<V> change = new RowChange<>(layout, before, write.get(), write.get().getExpiry());
    List<Write> writes;
    try {
      writes = change.writes(change.moves(guess));
    } catch (FlotillaException refusal) {
      // The guess may be out of date, so a function decides.
      return Optional.empty();
    }
    List<Compare> compares = new ArrayList<>(List.of(Transaction.version(row, versionOf(before))));
    // SAFETY definitions-fence-writers: a build may have added an index that this write skips
    compares.add(Transaction.value(layout.copyFor(row), guess.bytes()));
    Transaction commit = Transaction.when(compares).then(writes).report(row);
    TransactionResult result = store.waits().write(() -> store.store().transact(commit));
    return Optional.of(result)
        .filter(TransactionResult::succeeded)
        .map(done -> stored(done.written(row)));
  }

  /** A function backs off and takes priority, so that it does not lose a hot row for ever. */
  private PutResult writeInRuns(ByteString row, Decision decision) {
    Supplier<PutResult> result =
        rows.withConsistentReads(false)
            .atomically(tx -> {
              TableTx<K, V> run = tx.on(this);
              PutResult before = run.write(row, decision);
              if (!before.stored()) {
                return () -> before;
              }
              Written written = run.scope.written(row);
              return () -> stored(Optional.of(written));
            });
    return result.get();
  }

  private static PutResult stored(Optional<Written> row) {
    return new PutResult(true, row.map(written -> written.version().orElse(0)).orElse(0L));
  }

  private static long versionOf(Optional<VersionedValue> row) {
    return row.map(VersionedValue::version).orElse(0L);
  }

  private static void requireNoTransaction() {
    if (CurrentRun.get().isPresent()) {
      throw Requests.invalid(
          "in the function of a transaction, write to a table through tx.on(table); build and drop"
              + " cannot run there");
    }
  }
}
