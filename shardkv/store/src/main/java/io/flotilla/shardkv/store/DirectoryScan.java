package io.flotilla.shardkv.store;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.row.DirectoryEntries;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.Lookup;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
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
  private Map<ByteString, StoredRow> rows = Collections.emptyMap();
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

  /**
   * Looks up the rows of entries in batches, until they fill so many pages. Reads no large value.
   */
  Fetched fetch(OnDiskPage page, int pages) throws StoreDamage {
    List<OnDiskPage.Entry> entries = page.entries();
    List<RowKey> listed = wantedRows(entries);
    int cost = ROW_COST * listed.size();
    Map<ByteString, StoredRow> found = Maps.newLinkedHashMapWithExpectedSize(listed.size());
    long bytes = 0;
    long heldBytes = 0;
    for (int from = 0; from < listed.size() && cost <= budget; from += Lookup.BATCH_KEYS) {
      if ((found.size() > 1 && bytes / pages > query.bytesMax())
          || heldBytes >= OnDiskPage.HELD_BYTES_MAX) {
        return new Fetched(before(listed.get(from).key(), entries), found, ROW_COST * from);
      }
      List<RowKey> batch = listed.subList(from, Math.min(listed.size(), from + Lookup.BATCH_KEYS));
      List<Optional<StoredRow>> filed = view.findListed(batch);
      for (int i = 0; i < batch.size(); i++) {
        if (filed.get(i).isPresent()) {
          StoredRow row = filed.get(i).get();
          found.put(batch.get(i).key(), row);
          bytes += query.bytesOf(batch.get(i).key(), row);
          heldBytes += row.row().value().size();
        }
      }
    }
    return new Fetched(page, found, cost);
  }

  private List<RowKey> wantedRows(List<OnDiskPage.Entry> entries) {
    List<RowKey> listed = new ArrayList<>(entries.size());
    for (OnDiskPage.Entry entry : entries) {
      if (entry.row().isPresent() && !query.range().omits(entry.key())) {
        Namespace owner = DirectoryEntries.ownerOf(entry.row().get().row());
        if (wanted.contains(owner)) {
          listed.add(new RowKey(owner, RowKind.DATA, entry.key()));
        }
      }
    }
    return listed;
  }

  /** The entries that a walk passes before {@code key}, with all others as unread. */
  private OnDiskPage before(ByteString key, List<OnDiskPage.Entry> entries) {
    return new OnDiskPage(
        entries.stream().takeWhile(entry -> !entry.key().equals(key)).toList(),
        Optional.of(query.direction().rest(query.range(), key)));
  }

  /** Keeps the rows for {@link #filedRow}, and returns the entries. */
  OnDiskPage keep(Fetched fetched) {
    budget -= fetched.cost();
    if (rows.isEmpty()) {
      rows = fetched.rows();
    } else {
      rows.putAll(fetched.rows());
    }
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
