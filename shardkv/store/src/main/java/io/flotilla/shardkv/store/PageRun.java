package io.flotilla.shardkv.store;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads one scan page. The read loop first reads keys from the files, and finally the large values
 * of the chosen rows. In between, one step of the group's loop merges files and memory to choose
 * the rows, so the page reflects a single moment.
 *
 * <p>If that step cannot fill the page, for example because rows were deleted since the checkpoint,
 * more keys are read. Skipped file rows stay skipped, because memory overrides them until the next
 * checkpoint, which restarts the page. Owned by the loop.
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
  private final KeyGaps gaps;
  private final List<Namespace> namespaces;
  private final PageQuery query;
  private final KvStore.PageReader reader;
  private final ByteString prefix;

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
      KeyGaps gaps,
      List<Namespace> namespaces,
      PageQuery query,
      KvStore.PageReader reader) {
    this.loop = loop;
    this.recent = recent;
    this.files = files;
    this.gaps = gaps;
    this.finder = gaps.new Finder(RowKind.DATA);
    this.namespaces = List.copyOf(namespaces);
    this.query = query;
    this.reader = reader;
    this.prefix = KeyPrefixes.of(query.range());
  }

  /** Returns the namespaces that it looks for in the files. */
  List<Namespace> start() {
    view = files.newest();
    finder = gaps.new Finder(RowKind.DATA);
    filed.clear();
    inFiles = files.having(namespaces, prefix);
    unread = inFiles.isEmpty() ? Optional.empty() : Optional.of(query.range());
    glance().ifPresentOrElse(this::take, this::readOn);
    return inFiles;
  }

  /** A few rows of a few shards cost less than the way to the read loop and back. */
  private Optional<OnDiskPage> glance() {
    if (inFiles.isEmpty() || inFiles.size() > GLANCED_SHARDS_MAX) {
      return Optional.empty();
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

  /** Sorts some in-memory keys. Returns whether all are sorted. */
  private boolean isOrdered() {
    int left = RecentRows.ORDERED_MAX;
    for (Namespace namespace : namespaces) {
      left -= recent.order(namespace, RowKind.DATA, left);
    }
    return left > 0;
  }

  private void cut() throws StoreDamage {
    PageBuilder page = new PageBuilder(query);
    boolean hasMore = !merge(page);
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
    for (Namespace namespace : recent.having(namespaces, prefix)) {
      changed.add(
          namespace, recent.walk(namespace, RowKind.DATA, direction.start(known), direction));
    }
    for (OnDiskRow row : filed) {
      if (!takeBefore(row, changed, page) || !page.take(row.key(), row.row())) {
        return false;
      }
    }
    return takeAll(changed, page);
  }

  private boolean takeBefore(OnDiskRow row, NamespacesWalk changed, PageBuilder page)
      throws StoreDamage {
    while (!changed.atEnd() && query.direction().compare(changed.key(), row.key()) < 0) {
      if (!page.take(changed.key(), changed.row().orElseThrow())) {
        return false;
      }
      changed.advance();
    }
    return true;
  }

  private static boolean takeAll(NamespacesWalk changed, PageBuilder page) throws StoreDamage {
    while (!changed.atEnd()) {
      if (!page.take(changed.key(), changed.row().orElseThrow())) {
        return false;
      }
      changed.advance();
    }
    return true;
  }
}
