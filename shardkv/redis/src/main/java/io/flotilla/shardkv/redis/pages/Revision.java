package io.flotilla.shardkv.redis.pages;

import io.flotilla.shardkv.redis.pages.OrphanPages.Loose;
import io.flotilla.shardkv.redis.pages.Page.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The rows that store a changed collection. */
public final class Revision {
  /** A page to write, with the reference that its parent has to it. */
  public record Written(PageRef ref, Page page) {}

  private final Function<PageRef, Optional<Page>> known;
  private final long stamp;
  private final List<Written> written = new ArrayList<>();
  private final List<PageRef> unread = new ArrayList<>();
  private final ArrayDeque<Long> unusedNumbers = new ArrayDeque<>();
  private final List<Loose> loose = new ArrayList<>();
  private long nextNumber;

  /**
   * @param known has each stored page that the changes have looked into
   */
  public Revision(Function<PageRef, Optional<Page>> known, RandomGenerator random) {
    this.known = known;
    this.stamp = random.nextLong() | 1;
    // Writers that work side by side on one id cannot agree on numbers, so they draw them.
    this.nextNumber = OrphanPages.FIRST_PAGE + (random.nextLong() >>> 3);
  }

  /**
   * Finds the pages of a stored head that its successor does not name.
   *
   * @param overwrites whether changed pages may take their rows. Pages and head must then be
   *     written by one transaction.
   */
  public void release(Head stored, Optional<Head> successor, boolean overwrites) {
    Set<Long> kept = new LinkedHashSet<>();
    successor.ifPresent(head -> head.roots().forEach(root -> findKept(root, kept)));
    stored.roots().forEach(root -> release(root, kept, overwrites));
  }

  private static void findKept(Page page, Set<Long> kept) {
    for (int i = 0; page.height > 0 && i < page.size(); i++) {
      kept.add(page.numberOf(i));
      page.changed(i).ifPresent(child -> findKept(child, kept));
    }
  }

  private void release(Page page, Set<Long> kept, boolean overwrites) {
    for (int i = 0; page.height > 0 && i < page.size(); i++) {
      long number = page.numberOf(i);
      // SAFETY redis-kept-pages-are-not-loose: the new head would name pages that are deleted
      if (!kept.add(number)) {
        continue;
      }
      // Nothing below a page can have been kept unless a change has looked into that page.
      Optional<Page> inner = page.height > 1 ? known.apply(page.ref(i)) : Optional.empty();
      boolean isTree = page.height > 1 && inner.isEmpty();
      if (overwrites && !isTree) {
        unusedNumbers.add(number);
      } else {
        loose.add(new Loose(number, isTree));
      }
      inner.ifPresent(child -> release(child, kept, overwrites));
    }
  }

  /**
   * Gives the changed pages their numbers, and returns the head that names them. If the id is not
   * the head's own, all other pages are copied to it, or else left to {@link #unread}.
   */
  public Head store(Head head, long id) {
    boolean copies = id != head.id();
    return new Head(
        head.kind(),
        head.hasPages() ? id : 0,
        head.numbers(),
        store(head.first(), copies),
        store(head.second(), copies));
  }

  private Page store(Page page, boolean copies) {
    Page stored = page;
    for (int i = 0; page.height > 0 && i < page.size(); i++) {
      Optional<Page> changed = page.changed(i);
      if (changed.isPresent()) {
        Page child = store(changed.get(), copies);
        long number = unusedNumbers.isEmpty() ? nextNumber++ : unusedNumbers.remove();
        PageRef ref = child.refAs(number, stamp);
        written.add(new Written(ref, child));
        stored = stored.with(i, new Entry(page.key(i), ref.encode(), null));
      } else if (copies) {
        PageRef ref = page.ref(i);
        known
            .apply(ref)
            .ifPresentOrElse(
                child -> written.add(new Written(ref, store(child, true))), () -> unread.add(ref));
      }
    }
    return stored;
  }

  public List<Written> written() {
    return written;
  }

  /** The pages that must still be copied to the new id as they are, with all below them. */
  public List<PageRef> unread() {
    return unread;
  }

  /** The stored pages that are neither named nor overwritten. */
  public OrphanPages loose() {
    List<Loose> all = new ArrayList<>(loose);
    unusedNumbers.forEach(number -> all.add(new Loose(number, false)));
    return new OrphanPages(all);
  }
}
