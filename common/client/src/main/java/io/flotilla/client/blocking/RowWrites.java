package io.flotilla.client.blocking;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.Transaction;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adds puts and deletes of rows to a step, with what they do to the indexes. */
final class RowWrites<V> {
  private final TableReader<?, V> table;
  private final TableLayout<?, V> layout;
  private final TableStep<V> step;
  private final TableDefinition definition;

  /**
   * What the write of one row does to one index.
   *
   * @param old the entries that the row may have. A readable row has at most one.
   */
  private record Move<V>(Index<V> index, List<ByteString> old, Optional<ByteString> entry) {
    boolean keepsTuple() {
      return entry.isPresent() && old.equals(List.of(entry.get()));
    }
  }

  RowWrites(TableReader<?, V> table, TableStep<V> step, TableDefinition definition) {
    this.table = table;
    this.layout = table.layout;
    this.step = step;
    this.definition = definition;
  }

  /**
   * The entries of a row after {@code write}, in the order of the table's indexes. An index that is
   * only declared gets none, but refuses a row that its build would. Pure.
   */
  static <V> List<Optional<ByteString>> entriesAfter(TableLayout<?, V> layout, Write write) {
    ByteString row = write.getKey();
    if (!write.hasPut()) {
      return layout.indexes.stream().map(_ -> Optional.<ByteString>empty()).toList();
    } else if (write.getExpiry().hasLease() && !KeySlot.hasTag(row)) {
      throw Requests.invalid(
          KeyText.quoted(row) + " is a row, so it needs a {tag} to have a lease");
    }
    // Readers see the decoded value, and a codec may round or drop what an index function uses.
    V value = layout.rows.valueOf(row, write.getPut());
    List<Optional<ByteString>> entries = new ArrayList<>();
    for (Index<V> index : layout.indexes) {
      Optional<ByteString> entry = layout.entry(index, row, value);
      entry.ifPresent(key -> layout.requireSharable(index, key, row, write.getExpiry()));
      entries.add(entry);
    }
    return entries;
  }

  /** Adds writes of distinct rows, which the step has read. Throws if one is refused. */
  void addAll(List<Write> writes) {
    requireAllIndexes();
    Map<Write, List<Move<V>>> moves = moves(writes);
    List<ByteString> keepers = new ArrayList<>();
    moves.forEach((write, own) -> {
      if (write.getExpiry().hasKeep()
          || (!TableLayout.mayEnd(write.getExpiry()) && own.stream().anyMatch(Move::keepsTuple))) {
        keepers.add(write.getKey());
      }
    });
    step.prefetchLifetimes(keepers);
    List<ByteString> unique = new ArrayList<>();
    moves.forEach((write, own) -> {
      own.removeIf(move -> changesNothing(write, move));
      own.stream()
          .filter(move -> move.index.isUnique)
          .forEach(move -> {
            unique.addAll(move.old);
            move.entry.ifPresent(unique::add);
          });
    });
    step.prefetch(unique);
    moves.forEach(this::add);
  }

  private Map<Write, List<Move<V>>> moves(List<Write> writes) {
    List<Map<ByteString, List<ByteString>>> old = new ArrayList<>();
    Set<ByteString> unreadable = new LinkedHashSet<>();
    for (Index<V> index : layout.indexes) {
      old.add(
          definition.find(index).isPresent() ? oldEntries(index, writes, unreadable) : Map.of());
    }
    // A row on which one function throws has another shape, which the others may have misread.
    for (int i = 0; i < old.size() && !unreadable.isEmpty(); i++) {
      Index<V> index = layout.indexes.get(i);
      if (definition.find(index).isPresent()) {
        old.get(i).putAll(search(index, unreadable));
      }
    }
    Map<Write, List<Move<V>>> moves = new LinkedHashMap<>();
    for (Write write : writes) {
      List<Optional<ByteString>> entries = entriesAfter(layout, write);
      List<Move<V>> own = new ArrayList<>();
      for (int i = 0; i < entries.size(); i++) {
        Index<V> index = layout.indexes.get(i);
        if (definition.find(index).isPresent()) {
          own.add(
              new Move<>(
                  index, old.get(i).getOrDefault(write.getKey(), List.of()), entries.get(i)));
        }
      }
      moves.put(write, own);
    }
    return moves;
  }

  /** The entries that the rows of {@code writes} have, by row. Adds to {@code unreadable}. */
  private Map<ByteString, List<ByteString>> oldEntries(
      Index<V> index, List<Write> writes, Set<ByteString> unreadable) {
    Map<ByteString, List<ByteString>> old = new LinkedHashMap<>();
    for (Write write : writes) {
      ByteString row = write.getKey();
      Optional<VersionedValue> before = step.before(row);
      try {
        before
            .flatMap(value -> layout.storedEntry(index, row, value))
            .ifPresent(entry -> old.put(row, List.of(entry)));
      } catch (FlotillaException failure) {
        VersionedValue value = before.orElseThrow();
        boolean staysUnreadable = write.hasPut() && write.getPut().equals(value.storedBytes());
        // No scan shows the entries that other code has written in this run.
        if (step instanceof TableStep.Alone || value.version() == 0 || staysUnreadable) {
          throw failure;
        }
        unreadable.add(row);
      }
    }
    return old;
  }

  /**
   * Scans a whole index for the entries of unreadable rows. The commit need not compare the scan. A
   * writer changes those entries only with their row, and a build that adds one rewrites the
   * definition before it looks for stale entries.
   */
  private Map<ByteString, List<ByteString>> search(Index<V> index, Set<ByteString> rows) {
    Map<ByteString, List<ByteString>> entriesOfRow = Maps.toMap(rows, _ -> new ArrayList<>());
    Range all = Range.prefix(layout.keys.entries(index.name()));
    for (Optional<Range> rest = Optional.of(all); rest.isPresent(); ) {
      ScanPage page = table.source.peek(rest.get());
      for (ScanPage.Row entry : page.rows()) {
        List<ByteString> found = entriesOfRow.get(layout.rowOf(entry.value()));
        if (found != null) {
          found.add(entry.key());
        }
      }
      rest = page.next().map(all::after);
    }
    return entriesOfRow;
  }

  /** An entry carries the lifetime of its row, and a build may not have reached the row yet. */
  private boolean changesNothing(Write write, Move<V> move) {
    return move.keepsTuple()
        && definition.ready(move.index).isPresent()
        && !TableLayout.mayEnd(write.getExpiry())
        && !TableLayout.mayEnd(step.lifetime(write.getKey()));
  }

  private void add(Write write, List<Move<V>> moves) {
    ByteString row = write.getKey();
    Expiry lifetime = write.getExpiry().hasKeep() ? step.lifetimeToShare(row) : write.getExpiry();
    for (Move<V> move : moves) {
      for (ByteString old : move.old) {
        // Until a unique index is built, the entry of a row's tuple may be that of another row.
        if (!move.entry.equals(Optional.of(old))
            && (!move.index.isUnique || step.names(old, row))) {
          step.write(Transaction.delete(old));
        }
      }
      if (move.entry.isPresent() && mayTake(move, move.entry.get(), row)) {
        step.write(layout.put(move.index, move.entry.get(), row, lifetime));
        table.memory.saw(move.index, layout.taggingOf(move.index, move.entry.get()));
      }
    }
    step.write(write);
    if (write.getExpiry().hasLease()) {
      ByteString note = layout.leaseNote(row, lifetime.getLease().getId());
      step.write(
          Transaction.put(note, lifetime.getLease().getKey()).toBuilder()
              .setExpiry(lifetime)
              .build());
    }
  }

  /** A duplicate that is older than its index may change, as long as it makes no new one. */
  private boolean mayTake(Move<V> move, ByteString entry, ByteString row) {
    try {
      if (move.index.isUnique) {
        step.requireFree(move.index, entry, row);
      }
      return true;
    } catch (FlotillaException taken) {
      if (move.keepsTuple()
          && (taken.code() == Code.DUPLICATE || taken.code() == Code.UNREADABLE)) {
        return false;
      }
      throw taken;
    }
  }

  private void requireAllIndexes() {
    for (TableDefinition.Stored index : definition.indexes()) {
      // SAFETY writers-know-every-index: the index would miss this write
      if (!layout.declares(index)) {
        throw FlotillaException.withEffect(
            Code.NO_INDEX,
            layout
                + " has "
                + Index.describe(index.name(), index.isUnique())
                + ", which this writer lacks",
            ": open the table with that index, or drop it");
      }
    }
  }
}
