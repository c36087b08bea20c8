package io.flotilla.shardkv.store;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.store.FiledPage.FiledRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads one page. Files are looked into on the read loop, first for keys and in the end for the
 * large values of the rows that are sent. In between one step of the group's loop decides which
 * rows these are, from what files and memory have together: so all of a page is of one moment.
 *
 * <p>If that step cannot fill the page, for example because rows in files have been deleted since,
 * more is read. What was passed over stays so: memory has the say about those keys until there is
 * another checkpoint, with which the page begins anew. Owned by the loop.
 */
final class PageRun {
  /** By how much each read of files is larger than the one before. */
  private static final int GROWTH = 4;

  /** Keys of rows in memory that are put in order in one turn of the loop. */
  private static final int ORDERED_MAX = 1_024;

  private final EventLoop loop;
  private final RecentRows recent;
  private final FiledRows files;
  private final List<Namespace> namespaces;
  private final PageQuery query;
  private final KvStore.PageReader reader;
  private final List<FiledRow> filed = new ArrayList<>();
  private Optional<KeyRange> unread = Optional.empty();
  private Checkpoint view = Checkpoint.NONE;
  private int pagesToRead = 1;

  PageRun(
      EventLoop loop,
      RecentRows recent,
      FiledRows files,
      List<Namespace> namespaces,
      PageQuery query,
      KvStore.PageReader reader) {
    this.loop = loop;
    this.recent = recent;
    this.files = files;
    this.namespaces = List.copyOf(namespaces);
    this.query = query;
    this.reader = reader;
  }

  void start() {
    view = files.newest();
    filed.clear();
    unread = view.layers().isEmpty() ? Optional.empty() : Optional.of(query.range());
    readOn();
  }

  private void readOn() {
    if (unread.isEmpty()) {
      decide();
      return;
    }
    Checkpoint from = view;
    KeyRange range = unread.get();
    int pages = pagesToRead;
    pagesToRead = Math.min(FiledPage.KEYS_MAX, GROWTH * pages);
    files.look(
        () -> FiledPage.read(from, namespaces, query, range, pages),
        new Heard<FiledPage>() {
          @Override
          public void found(FiledPage page) {
            filed.addAll(page.rows());
            unread = page.unread();
            decide();
          }
        });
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

  /** Whether all of memory can be walked; if not, a part of it was put in order. */
  private boolean isOrdered() {
    int left = ORDERED_MAX;
    for (Namespace namespace : namespaces) {
      left -= recent.order(namespace, RowKind.DATA, left);
    }
    return left > 0;
  }

  private void cut() throws StoreDamage {
    PageCut page = new PageCut(query);
    boolean hasMore = !merge(page);
    if (!hasMore && unread.isPresent()) {
      readOn();
    } else if (page.isElsewhere()) {
      files.look(
          page::rows,
          new Heard<List<PageRow>>() {
            @Override
            public void found(List<PageRow> rows) {
              reader.found(rows, hasMore);
            }
          });
    } else {
      reader.found(page.rows(), hasMore);
    }
  }

  /** Fills a page with what is known of both sides; false if there was more than fits. */
  private boolean merge(PageCut page) throws StoreDamage {
    KeyRange known = query.range();
    if (unread.isPresent()) {
      known = known.below(unread.get().from());
    }
    NamespacesWalk changed = new NamespacesWalk(known);
    for (Namespace namespace : namespaces) {
      changed.add(namespace, recent.walk(namespace, RowKind.DATA, known.from()));
    }
    for (FiledRow row : filed) {
      if (!takeBelow(row, changed, page) || !page.take(row.key(), row.row())) {
        return false;
      }
    }
    return takeAll(changed, page);
  }

  private static boolean takeBelow(FiledRow row, NamespacesWalk changed, PageCut page)
      throws StoreDamage {
    while (!changed.atEnd() && KeyOrder.compare(changed.key(), row.key()) < 0) {
      if (!page.take(changed.key(), changed.row().orElseThrow())) {
        return false;
      }
      changed.advance();
    }
    return true;
  }

  private static boolean takeAll(NamespacesWalk changed, PageCut page) throws StoreDamage {
    while (!changed.atEnd()) {
      if (!page.take(changed.key(), changed.row().orElseThrow())) {
        return false;
      }
      changed.advance();
    }
    return true;
  }

  /** Waits for files. */
  private abstract class Heard<T> implements FileReads.Heard<T> {
    @Override
    public void lost() {
      reader.lost();
    }
  }
}
