package io.flotilla.shardkv.store;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.store.OnDiskPage.OnDiskRow;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.memory.RecentRows;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyPrefixes;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.NamespacesWalk;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Reads one page of a scan as of a single moment, without making the group's loop wait for the
 * disk.
 *
 * <p>The rows of a page are partly in the files of a checkpoint, and partly in memory, where newer
 * writes and deletes override the files. Reading everything on the group's loop would stall all
 * groups of the node during a disk read. Reading everything on the read loop is impossible, because
 * the group's loop keeps changing the memory. So a page takes three steps, and writes continue
 * between them:
 *
 * <ol>
 *   <li>The read loop reads keys from the files.
 *   <li>One task of the group's loop merges them with the memory, and chooses the rows. This is the
 *       moment of the page. If the rows do not fill the page, for example because many were deleted
 *       since the checkpoint, step 1 reads more.
 *   <li>The read loop fetches the large values of the chosen rows. Files never change, so these
 *       values are still those of step 2.
 * </ol>
 *
 * <p><b>Invariant:</b> step 2 combines the memory only with rows of the newest checkpoint. The
 * memory holds exactly the changes since that one, so a file row that was once found overridden
 * stays overridden.
 *
 * <p>For example, a key is "old" in the files and "new" in memory. Step 1 reads "old". Then a
 * checkpoint finishes, which moves "new" from the memory into a new file. Step 2 would find nothing
 * that overrides "old", and return a stale value. So the page starts again whenever the checkpoint
 * has changed.
 *
 * <p>A page of several shards walks the {@link KeyDirectory} in place of their rows, and replaces
 * each entry by its row when it is chosen. It falls back to the rows if the directory is discarded,
 * or if {@link DirectoryScan} finds that cheaper.
 *
 * <p>Owned by the loop.
 */
final class PageRun {
  /** The growth factor of successive file reads. */
  private static final int GROWTH = 4;

  /** The most that the group's loop reads from the files itself. */
  private static final int GLANCED_SHARDS_MAX = 4;

  private static final int GLANCED_KEYS_MAX = 16;

  private final EventLoop loop;
  private final RecentRows recent;
  private final OnDiskRows files;
  private final StoreMaintenance maintenance;
  private final KeyGaps gaps;
  private final ImmutableSet<Namespace> namespaces;
  private final PageQuery query;
  private final KvStore.PageReader reader;

  /** Present while the page walks the directory. */
  private Optional<DirectoryScan> listed = Optional.empty();

  /** The namespaces that the filters of {@link #view} do not rule out. */
  private List<Namespace> inFiles = List.of();

  private final List<OnDiskRow> filed = new ArrayList<>();
  private Optional<KeyRange> unread = Optional.empty();
  private Checkpoint view = Checkpoint.NONE;
  private KeyGaps.Finder finder;
  private int pagesToRead = 1;

  PageRun(
      EventLoop loop,
      RecentRows recent,
      OnDiskRows files,
      StoreMaintenance maintenance,
      Collection<Namespace> namespaces,
      PageQuery query,
      KvStore.PageReader reader) {
    this.loop = loop;
    this.recent = recent;
    this.files = files;
    this.maintenance = maintenance;
    this.gaps = maintenance.gaps();
    this.finder = gaps.new Finder(RowKind.DATA);
    this.namespaces = ImmutableSet.copyOf(namespaces);
    this.query = query;
    this.reader = reader;
  }

  void start() {
    start(maintenance.directory().isComplete() && DirectoryScan.helps(namespaces));
  }

  private void start(boolean walksDirectory) {
    view = files.newest();
    finder = gaps.new Finder(RowKind.DATA);
    filed.clear();
    if (walksDirectory) {
      listed = Optional.of(new DirectoryScan(view, namespaces, query));
      inFiles = view.layers().isEmpty() ? List.of() : DirectoryScan.WALKED;
    } else {
      listed = Optional.empty();
      inFiles = files.having(namespaces.asList(), KeyPrefixes.of(query.range()));
    }
    maintenance.scanned(inFiles);
    unread = inFiles.isEmpty() ? Optional.empty() : Optional.of(query.range());
    pagesToRead = 1;
    glance().ifPresentOrElse(this::take, this::readOn);
  }

  private List<Namespace> walked() {
    return listed.isPresent() ? DirectoryScan.WALKED : namespaces.asList();
  }

  /** A few rows of a few shards cost less than the way to the read loop and back. */
  private Optional<OnDiskPage> glance() {
    if (inFiles.isEmpty() || inFiles.size() > GLANCED_SHARDS_MAX) {
      return Optional.empty();
    }
    if (listed.isPresent()) {
      DirectoryScan scan = listed.get();
      return files
          .glance(() -> scan.entries(gaps.known(), query.range(), 1, GLANCED_KEYS_MAX))
          .filter(page -> page.entries().size() < GLANCED_KEYS_MAX)
          .flatMap(page -> files.glance(() -> scan.fetch(page, 1)))
          .map(scan::keep);
    }
    return files.glance(
        () ->
            OnDiskPage.read(
                view, gaps.known(), inFiles, query, query.range(), 1, GLANCED_KEYS_MAX));
  }

  private void readOn() {
    if (unread.isEmpty()) {
      decide();
      return;
    }
    Checkpoint from = view;
    List<Namespace> wanted = inFiles;
    RangeSet<RowKey> known = gaps.known();
    KeyRange range = unread.get();
    int pages = pagesToRead;
    pagesToRead = Math.min(OnDiskPage.KEYS_MAX, GROWTH * pages);
    if (listed.isPresent()) {
      DirectoryScan scan = listed.get();
      files.look(
          () -> scan.fetch(scan.entries(known, range, pages, OnDiskPage.KEYS_MAX), pages),
          fetched -> take(scan.keep(fetched)),
          reader::lost);
      return;
    }
    files.look(
        () -> OnDiskPage.read(from, known, wanted, query, range, pages, OnDiskPage.KEYS_MAX),
        this::take,
        reader::lost);
  }

  private void take(OnDiskPage page) {
    filed.addAll(finder.shown(page, query.range()));
    unread = page.unread();
    decide();
  }

  private void decide() {
    if (files.isClosed() || reader.isGone()) {
      reader.lost();
      // SAFETY page-of-one-checkpoint: a newer one has taken rows out of memory
    } else if (files.newest() != view) {
      start();
      // SAFETY pages-leave-a-discarded-directory: memory hides all its entries
    } else if (listed.isPresent() && !maintenance.directory().isComplete()) {
      start();
    } else if (hasGivenUp()) {
      start(/* walksDirectory= */ false);
    } else if (!isOrdered()) {
      loop.execute(this::decide);
    } else {
      // SAFETY memory-hides-files: a row in files may have been changed or deleted since
      filed.removeIf(row -> recent.hidesFiles(row.namespace(), RowKind.DATA, row.key()));
      try {
        cut();
      } catch (StoreDamage damage) {
        files.damaged(damage);
        reader.lost();
      }
    }
  }

  private boolean hasGivenUp() {
    return listed.isPresent() && listed.get().hasGivenUp();
  }

  /** Sorts some in-memory keys. Returns whether all are sorted. */
  private boolean isOrdered() {
    int left = RecentRows.ORDERED_MAX;
    for (Namespace namespace : walked()) {
      left -= recent.order(namespace, RowKind.DATA, left);
    }
    return left > 0;
  }

  private void cut() throws StoreDamage {
    PageBuilder page = new PageBuilder(query);
    boolean hasMore = !merge(page);
    if (hasGivenUp()) {
      start(/* walksDirectory= */ false);
      return;
    }
    if (!hasMore && unread.isPresent()) {
      readOn();
      return;
    }
    reader.chosen();
    if (page.isElsewhere()) {
      files.look(page::rows, rows -> reader.found(rows, hasMore), reader::lost);
    } else {
      reader.found(page.rows(), hasMore);
    }
  }

  /** Fills a page from memory and the file rows read so far; false if not all rows fit. */
  private boolean merge(PageBuilder page) throws StoreDamage {
    Direction direction = query.direction();
    KeyRange known = query.range();
    if (unread.isPresent()) {
      known = direction.before(known, unread.get());
    }
    NamespacesWalk changed = new NamespacesWalk(known, direction);
    for (Namespace namespace : walked()) {
      changed.add(
          namespace, recent.walk(namespace, RowKind.DATA, direction.start(known), direction));
    }
    for (OnDiskRow row : filed) {
      if (!takeBefore(row, changed, page) || !choose(page, row.key(), row.row())) {
        return false;
      }
    }
    return takeAll(changed, page);
  }

  private boolean takeBefore(OnDiskRow row, NamespacesWalk changed, PageBuilder page)
      throws StoreDamage {
    while (!changed.atEnd() && query.direction().compare(changed.key(), row.key()) < 0) {
      if (!choose(page, changed.key(), changed.row().orElseThrow())) {
        return false;
      }
      changed.advance();
    }
    return true;
  }

  private boolean takeAll(NamespacesWalk changed, PageBuilder page) throws StoreDamage {
    while (!changed.atEnd()) {
      if (!choose(page, changed.key(), changed.row().orElseThrow())) {
        return false;
      }
      changed.advance();
    }
    return true;
  }

  /** Adds a row, or the row of an entry if it has one; false if the walk must end. */
  private boolean choose(PageBuilder page, ByteString key, StoredRow found) {
    if (listed.isEmpty()) {
      return page.take(key, found);
    }
    Optional<Namespace> owner = listed.get().pass(found);
    if (owner.isEmpty()) {
      return !hasGivenUp();
    }
    Optional<StoredRow> row = listed.get().filedRow(key);
    // SAFETY memory-decides-for-entries: an overwrite changes the row, but not its entry
    if (recent.hidesFiles(owner.get(), RowKind.DATA, key)) {
      row = recent.get(owner.get(), RowKind.DATA, key).row().map(StoredRow::inMemory);
    }
    return row.isEmpty() || page.take(key, row.get());
  }
}
