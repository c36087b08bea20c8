package io.flotilla.shardkv.store;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.row.DirectoryEntries;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the rows of one page through the {@link KeyDirectory} of one checkpoint. Each row costs a
 * lookup, so it gives up when a walk of the shards is cheaper. Not thread-safe, but {@link
 * #entries} and {@link #fetch} may run on another loop while the owner waits for them.
 */
final class DirectoryScan {
  static final List<Namespace> WALKED = List.of(DirectoryEntries.NAMESPACE);

  /** The lookup of a row costs as much as passing this many entries. */
  private static final int ROW_COST = 8;

  /** Beginning a walk of a shard costs about as much as eight lookups. */
  private static final int SHARD_COST = 8 * ROW_COST;

  private final Checkpoint view;
  private final Set<Namespace> wanted;
  private final PageQuery query;
  private final Map<ByteString, StoredRow> rows = new LinkedHashMap<>();
  private int budget;

  /** Entries, and the rows in files of the wanted ones. It has no rows if they cost too much. */
  record Fetched(OnDiskPage entries, Map<ByteString, StoredRow> rows, int cost) {}

  DirectoryScan(Checkpoint view, Collection<Namespace> namespaces, PageQuery query) {
    this.view = view;
    this.wanted = ImmutableSet.copyOf(namespaces);
    this.query = query;
    this.budget = SHARD_COST * namespaces.size();
  }

  /** The rows of one shard are in order by themselves. */
  static boolean helps(Collection<Namespace> namespaces) {
    return namespaces.size() > 1;
  }

  /** Whether the page must be read again by a walk of the shards. */
  boolean hasGivenUp() {
    return budget < 0;
  }

  /** Reads entries as {@link OnDiskPage#read} does. */
  OnDiskPage entries(RangeSet<RowKey> gaps, KeyRange range, int pages, int keysMax)
      throws StoreDamage {
    int rowsMax = Math.min(query.rowsMax(), 1 + budget / ROW_COST);
    PageQuery keys = new PageQuery(range, query.direction(), rowsMax, query.bytesMax(), 0);
    return OnDiskPage.read(view, gaps, WALKED, keys, range, pages, keysMax);
  }

  /** Looks up the rows of entries, until they fill so many pages. Reads no large value. */
  Fetched fetch(OnDiskPage page, int pages) throws StoreDamage {
    List<OnDiskPage.Entry> entries = page.entries();
    Map<ByteString, StoredRow> found = new LinkedHashMap<>();
    int cost = costOf(entries);
    long bytes = 0;
    long heldBytes = 0;
    for (int i = 0; i < entries.size() && cost <= budget; i++) {
      ByteString key = entries.get(i).key();
      if ((found.size() > 1 && bytes / pages > query.bytesMax())
          || heldBytes >= OnDiskPage.HELD_BYTES_MAX) {
        Optional<KeyRange> unread = Optional.of(query.direction().rest(query.range(), key));
        List<OnDiskPage.Entry> read = entries.subList(0, i);
        return new Fetched(new OnDiskPage(read, unread), found, costOf(read));
      }
      Optional<Namespace> owner = wantedOwner(entries.get(i));
      Optional<StoredRow> row =
          owner.isPresent() ? view.find(owner.get(), RowKind.DATA, key) : Optional.empty();
      if (row.isPresent()) {
        found.put(key, row.get());
        bytes += query.bytesOf(key, row.get());
        heldBytes += row.get().row().value().size();
      }
    }
    return new Fetched(page, found, cost);
  }

  private int costOf(List<OnDiskPage.Entry> entries) {
    int cost = 0;
    for (OnDiskPage.Entry entry : entries) {
      cost += wantedOwner(entry).isPresent() ? ROW_COST : 0;
    }
    return cost;
  }

  private Optional<Namespace> wantedOwner(OnDiskPage.Entry entry) {
    return entry
        .row()
        .filter(any -> !query.range().omits(entry.key()))
        .map(stored -> DirectoryEntries.ownerOf(stored.row()))
        .filter(wanted::contains);
  }

  /** Keeps the rows for {@link #filedRow}, and returns the entries. */
  OnDiskPage keep(Fetched fetched) {
    budget -= fetched.cost();
    rows.putAll(fetched.rows());
    return fetched.entries();
  }

  /** The namespace that an entry names; empty, at a small cost, if the page does not ask for it. */
  Optional<Namespace> pass(StoredRow entry) {
    Namespace owner = DirectoryEntries.ownerOf(entry.row());
    // SAFETY entries-of-asked-shards: another shard may be arriving, or be served elsewhere
    if (!wanted.contains(owner)) {
      budget--;
      return Optional.empty();
    }
    return Optional.of(owner);
  }

  /** What the checkpoint has for the key of a fetched entry. */
  Optional<StoredRow> filedRow(ByteString key) {
    return Optional.ofNullable(rows.get(key));
  }
}
