package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.blocking.TableDefinition.Stored;
import io.flotilla.client.blocking.TupleEncoding.Tagging;
import io.flotilla.client.request.RangeRequests;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.ScanRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The reads of one query, and the checks that its index can answer it.
 *
 * <p>An index can be dropped and built again during a scan, which then sees only some entries. So
 * entries count only if the index was ready before and after they were read, with one generation.
 * An earlier call has usually seen the first, and the second is read with the rows, so this costs
 * no round trip.
 */
final class IndexReads<V> {
  /** Each further try needs a whole drop and build during the one before. */
  private static final int TRIES_MAX = 4;

  final TableLayout<?, V> layout;
  final Index<V> index;
  private final TableReader<?, V> table;
  private final TableSource source;

  /** Whether entries were read after {@link #ready} was. */
  private boolean isUnconfirmed;

  /** The index, if it was ready when the definition was last read. */
  private Optional<Stored> ready = Optional.empty();

  IndexReads(TableReader<?, V> table, TableSource source, Index<V> index) {
    this.table = table;
    this.layout = table.layout;
    this.source = source;
    this.index = index;
  }

  /** The result of {@code query}, or {@code nothing} for a table that was never written. */
  <T> T whileReady(T nothing, Supplier<T> query) {
    learn(table.memory.definition);
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      if (ready.isEmpty()) {
        Optional<TableDefinition> stored = table.definition();
        if (stored.isEmpty() && !source.hasAny(layout.rows.prefix())) {
          return nothing;
        }
        // The table's first write may have come between those two reads.
        learn(stored.or(table::definition));
      }
      Stored before = ready.orElseThrow(this::notBuilt);
      T result = query.get();
      if (isUnconfirmed) {
        rows(List.of());
      }
      // SAFETY pages-check-the-generation: a drop or a build may have run during the scan
      if (ready.equals(Optional.of(before))) {
        return result;
      }
    }
    throw new FlotillaException(Code.BUSY, index + " of " + layout + " keeps being built anew");
  }

  /** Begins to scan a range of entries. Throws if it is written so that it cannot match. */
  EntryScan scanOf(Range entries) {
    ScanRequest range = entries.request();
    int start = layout.keys.entries(index.name()).size();
    List<ByteString> bounds =
        Stream.of(range.getPrefix(), range.getFrom(), range.getTo())
            .filter(bound -> bound.size() > start)
            .toList();
    bounds.forEach(this::requireTagging);
    boolean liesWithRow =
        !index.isUnique && table.memory.taggings(index).equals(List.of(Tagging.NONE));
    return new EntryScan(
        source,
        table.memory,
        entries,
        !liesWithRow && !KeySlot.hasTag(RangeRequests.prefixOf(range)));
  }

  ScanPage entries(EntryScan scan, int count) {
    isUnconfirmed = true;
    ScanPage page = scan.first(count);
    if (!page.rows().isEmpty()) {
      saw(page.rows().getFirst().key());
      saw(page.rows().getLast().key());
    }
    return page;
  }

  Optional<VersionedValue> entry(ByteString key) {
    isUnconfirmed = true;
    Optional<VersionedValue> entry = source.get(key);
    if (entry.isPresent()) {
      saw(key);
    } else {
      requireTagging(key);
    }
    return entry;
  }

  /** Those of {@code keys} that exist. The first read after entries also gets the definition. */
  Map<ByteString, VersionedValue> rows(List<ByteString> keys) {
    if (!isUnconfirmed) {
      return source.getAll(keys);
    }
    // The copy beside a row usually exists, and its group is asked anyway.
    ByteString copy =
        keys.isEmpty() ? layout.keys.firstCopy() : layout.keys.copyFor(keys.getFirst());
    List<ByteString> all = new ArrayList<>(keys);
    all.add(copy);
    Map<ByteString, VersionedValue> found = source.getAll(all);
    learn(Optional.ofNullable(found.get(copy)).map(table::remember).or(table::definition));
    isUnconfirmed = false;
    return found;
  }

  /** A function is known only by its entries, so the first query with a bound looks at one. */
  private void requireTagging(ByteString bound) {
    if (bound.size() == layout.keys.entries(index.name()).size()) {
      return;
    }
    Tagging wanted = layout.taggingOf(index, bound);
    if (table.memory.taggings(index).isEmpty()) {
      source.peekFirstKey(Range.prefix(layout.keys.entries(index.name()))).ifPresent(this::saw);
    }
    List<Tagging> seen = table.memory.taggings(index);
    if (!seen.isEmpty() && !seen.contains(wanted)) {
      String mismatch =
          "the tuples of "
              + index
              + " begin with "
              + seen.getFirst()
              + ", but the query with "
              + wanted;
      saw(
          source
              .peekFirstKey(layout.entries(index, wanted))
              .orElseThrow(() -> Requests.invalid(mismatch)));
    }
  }

  private void saw(ByteString entry) {
    table.memory.saw(index, layout.taggingOf(index, entry));
  }

  private void learn(Optional<TableDefinition> definition) {
    ready = definition.flatMap(stored -> stored.ready(index));
  }

  private FlotillaException notBuilt() {
    return new FlotillaException(
        Code.NO_INDEX,
        index
            + " of "
            + layout
            + " is not built; first complete any restore or import of the table, and call build"
            + " when all writers have the index");
  }
}
