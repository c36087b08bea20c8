package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.PutOptions;
import io.flotilla.client.PutResult;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionScope;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.blocking.RowChange.Move;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A {@link Table} in one run of a transaction. Each write also reads its row. One that throws has
 * written nothing, so the function can catch the exception and go on.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class TableTx<K, V> extends TableReader<K, V> {
  final TransactionScope scope;
  private final Waits waits;

  /** Makes the write of a row from what it holds. It is empty if a condition does not hold. */
  interface Decision extends Function<Optional<VersionedValue>, Optional<Write>> {}

  TableTx(Table<K, V> table, TransactionScope scope) {
    super(table.layout, new TableSource.OfRun(scope, table.store), table.known);
    this.scope = scope;
    this.waits = table.store.waits();
  }

  /** Sets a row without a TTL or lease. It fails as {@link Table#put(Object, Object)} does. */
  public void put(K key, V value) {
    Write put = Transaction.put(layout.rows.key(key), layout.rows.value(value));
    write(put.getKey(), any -> Optional.of(put));
  }

  /** Sets a row with a lifetime. The options must have no condition. */
  public void put(K key, V value, PutOptions options) {
    Write put = Transaction.put(layout.rows.key(key), layout.rows.value(value), options);
    write(put.getKey(), any -> Optional.of(put));
  }

  /** Removes a row, and says whether it existed. */
  public boolean delete(K key) {
    ByteString row = layout.rows.key(key);
    return write(row, before -> before.map(any -> Transaction.delete(row))).stored();
  }

  /** The result has the row's version before the write. */
  PutResult write(ByteString row, Decision decision) {
    ByteString copy = layout.copyFor(row);
    Map<ByteString, VersionedValue> found = source.getAll(List.of(row, copy));
    Optional<VersionedValue> before = Optional.ofNullable(found.get(row));
    Optional<Write> write = decision.apply(before);
    if (write.isPresent()) {
      Optional<TableDefinition> stored = Optional.ofNullable(found.get(copy)).map(this::remember);
      Optional<TableDefinition> existing = stored.or(this::peekFirst);
      TableDefinition definition = existing.orElseGet(this::storedOrFirst);
      Expiry asked = write.get().getExpiry();
      Expiry lifetime = asked.hasKeep() ? lifetimes(List.of(row)).get(0) : asked;
      RowChange<V> change = new RowChange<>(layout, before, write.get(), lifetime);
      List<Move<V>> moves =
          change.moves(definition).stream().map(move -> checked(row, move)).toList();
      if (existing.isEmpty()) {
        scope.put(layout.firstCopy(), definition.bytes());
      }
      if (stored.isEmpty()) {
        scope.put(copy, definition.bytes());
      }
      change.writes(moves).forEach(scope::write);
    }
    return new PutResult(write.isPresent(), before.map(VersionedValue::version).orElse(0L));
  }

  /** Until a unique index is built, the entry of a row's tuple may be that of another row. */
  private Move<V> checked(ByteString row, Move<V> move) {
    if (!move.index().isUnique) {
      return move;
    }
    prefetch(Stream.concat(move.delete().stream(), move.put().stream()).toList());
    move.put()
        .flatMap(put -> duplicate(move.index(), put.getKey(), row))
        .ifPresent(failure -> {
          throw failure;
        });
    Optional<Write> own =
        move.delete().filter(old -> holder(old.getKey()).equals(Optional.of(row)));
    return new Move<>(move.index(), own, move.put());
  }

  /** Reads the keys of {@code writes} in one round trip, after which the run knows each of them. */
  void prefetch(List<Write> writes) {
    source.getAll(writes.stream().map(Write::getKey).toList());
  }

  /** An entry can outlive its row, so only the row shows that the tuple is taken. */
  Optional<FlotillaException> duplicate(Index<V> index, ByteString entry, ByteString row) {
    Optional<ByteString> other = holder(entry).filter(key -> !key.equals(row));
    // SAFETY unique-entries-have-one-row: the other row would lose its entry
    if (other.isPresent() && layout.fits(index, entry, other.get(), source.get(other.get()))) {
      String both = KeyText.quoted(row) + " has the same tuple as " + KeyText.quoted(other.get());
      return Optional.of(FlotillaException.atKey(Code.DUPLICATE, both + " in " + index, other));
    }
    return Optional.empty();
  }

  private Optional<ByteString> holder(ByteString entry) {
    return source.get(entry).map(layout::rowOf);
  }

  /** The lifetimes of rows. A lease that the table has not noted has no key. */
  List<Expiry> lifetimes(List<ByteString> rows) {
    var reads = rows.stream().map(scope::lifetime).toList();
    List<Expiry> lifetimes = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      var read = reads.get(i);
      Expiry.Builder lifetime = waits.read(() -> read).toBuilder();
      if (lifetime.hasLease()) {
        source
            .get(layout.leaseNote(rows.get(i), lifetime.getLease().getId()))
            .ifPresent(note -> lifetime.getLeaseBuilder().setKey(note.storedBytes()));
      }
      lifetimes.add(lifetime.build());
    }
    return lifetimes;
  }

  /**
   * Changes the definition. It sets all copies in any case, because an import may have mixed them.
   */
  TableDefinition define(UnaryOperator<TableDefinition> change) {
    TableDefinition next = change.apply(storedOrFirst());
    ByteString bytes = next.bytes();
    layout.copies().forEach(copy -> scope.put(copy, bytes));
    return next;
  }

  /**
   * The first copy, for a write whose own is absent. Each change of the definition sets all copies,
   * so the commit need not compare this one, and stays in its shard.
   */
  private Optional<TableDefinition> peekFirst() {
    return waits
        .read(() -> scope.peek(layout.firstCopy()))
        .map(bytes -> TableDefinition.read(layout.prefix, bytes));
  }
}
