package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Transaction;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A put or delete of a row, and what it does to the indexes. Pure.
 *
 * @param lifetime that of the row afterwards
 */
record RowChange<V>(
    TableLayout<?, V> layout, Optional<VersionedValue> before, Write write, Expiry lifetime) {
  /** An entry that goes, and one that is set. Either may be missing. */
  record Move<V>(Index<V> index, Optional<Write> delete, Optional<Write> put) {}

  /** Throws unless the writer has all indexes of {@code stored}, and can index the row. */
  List<Move<V>> moves(TableDefinition stored) {
    requireAll(stored);
    ByteString row = write.getKey();
    if (write.getExpiry().hasLease() && !KeySlot.hasTag(row)) {
      throw Requests.invalid(
          KeyText.quoted(row) + " is a row, so it needs a {tag} to have a lease");
    }
    // Readers see the decoded value, and a codec may round or drop what an index function uses.
    Optional<V> value =
        Optional.of(write).filter(Write::hasPut).map(put -> layout.rows.valueOf(row, put.getPut()));
    List<Move<V>> moves = new ArrayList<>();
    for (Index<V> index : layout.indexes) {
      // An index that is only declared gets no entries, but refuses a row that its build would.
      Optional<ByteString> entry = value.flatMap(decoded -> layout.entry(index, row, decoded));
      Optional<Write> put = entry.map(key -> layout.put(index, key, row, lifetime));
      if (stored.find(index).isPresent()) {
        Optional<ByteString> old = oldEntry(index, stored);
        moves.add(
            new Move<>(index, old.filter(any -> !old.equals(entry)).map(Transaction::delete), put));
      }
    }
    return moves;
  }

  /** The writes of the row itself, and of {@code moves}. */
  List<Write> writes(List<Move<V>> moves) {
    List<Write> writes = new ArrayList<>(List.of(write));
    if (write.getExpiry().hasLease()) {
      ByteString note = layout.leaseNote(write.getKey(), lifetime.getLease().getId());
      Write put = Transaction.put(note, lifetime.getLease().getKey());
      writes.add(put.toBuilder().setExpiry(lifetime).build());
    }
    for (Move<V> move : moves) {
      move.delete.ifPresent(writes::add);
      move.put.ifPresent(writes::add);
    }
    return writes;
  }

  /**
   * The entry of an unreadable row cannot be found, and would stay behind and be counted. Only a
   * build removes it, so only an index that awaits one lets the row change.
   */
  private Optional<ByteString> oldEntry(Index<V> index, TableDefinition stored) {
    try {
      return layout.storedEntry(index, write.getKey(), before);
    } catch (FlotillaException unreadable) {
      if (stored.ready(index).isEmpty()) {
        return Optional.empty();
      }
      String remedy = "; to replace the row, build " + index + " before and after";
      throw new FlotillaException(unreadable.code(), unreadable.getMessage() + remedy, unreadable);
    }
  }

  private void requireAll(TableDefinition stored) {
    for (TableDefinition.Stored index : stored.indexes()) {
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
