package io.flotilla.shardkv.redis.pages;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.redis.pages.Page.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Makes a new tree from an old one, and shares the pages that stay. A page that is too large is
 * split, and two neighbours merge if they fill at most three quarters of one. An element that is
 * larger than a page has a leaf to itself, so that no change of another element rewrites it.
 */
record Edits(PageSource source) {
  /** Each half of an inner page has two children at least, however long their keys are. */
  private static final int SPLIT_CHILDREN_MIN = 4;

  /**
   * Puts the elements of the leaf {@code added} in place of a range of ranks.
   *
   * @throws PageFault if it lacks a page
   */
  Page replace(Page oldRoot, long from, long to, Page added) {
    return asRoot(to - from == oldRoot.count ? added : change(oldRoot, from, to, added));
  }

  /**
   * Removes the unwanted elements within a range of ranks, and rewrites each leaf at most once.
   *
   * @throws PageFault if it lacks a page
   */
  Page removeIf(Page oldRoot, long from, long to, Predicate<Element> isUnwanted) {
    Page root = filter(oldRoot, from, to, isUnwanted);
    return root.count == 0 ? Page.EMPTY : asRoot(root);
  }

  private Page filter(Page page, long from, long to, Predicate<Element> isUnwanted) {
    if (page.height == 0) {
      return filterLeaf(page, from, to, isUnwanted);
    }
    List<Entry> kept = new ArrayList<>();
    long start = 0;
    for (int i = 0; i < page.size(); start += page.countOf(i++)) {
      if (start >= to || start + page.countOf(i) <= from) {
        kept.add(page.entry(i));
        continue;
      }
      Page child = filter(child(page, i), from - start, to - start, isUnwanted);
      if (child.count > 0) {
        kept.add(child.count == page.countOf(i) ? page.entry(i) : Entry.above(page.key(i), child));
      }
    }
    Page result = Page.of(page.height, kept);
    for (int left = result.size() - 2; left >= 0; left--) {
      if (result.changed(left).isPresent() || result.changed(left + 1).isPresent()) {
        result = merged(result, left);
      }
    }
    return result;
  }

  private Page filterLeaf(Page leaf, long from, long to, Predicate<Element> isUnwanted) {
    source.chargeLight((long) PagedMap.TEST_WORK * leaf.size() + leaf.pageBytes() / 4);
    List<Entry> kept = new ArrayList<>(leaf.size());
    for (int i = 0; i < leaf.size(); i++) {
      Element element = leaf.element(i);
      if (i < from || i >= to || !isUnwanted.test(element)) {
        kept.add(new Entry(element.key(), element.value(), null));
      }
    }
    return kept.size() == leaf.size() ? leaf : Page.of(0, kept);
  }

  private Page asRoot(Page top) {
    Page root = top;
    while (isTooLarge(root, 0, root.size())) {
      root = Page.of(root.height + 1, pieces(ByteString.EMPTY, root));
    }
    while (root.height > 0 && root.size() == 1 && isSmall(root.ref(0).pageBytes())) {
      root = child(root, 0);
    }
    return root;
  }

  /** The child of an inner page, or else a {@link PageFault}. */
  Page child(Page parent, int index) {
    Optional<Page> child = find(parent, index);
    if (child.isEmpty()) {
      // A loop that walks along the leaves would else need a run for each.
      int guesses = source.takeGuesses();
      for (int i = Math.max(0, index - guesses); i < parent.size() && i <= index + guesses; i++) {
        if (i != index && parent.changed(i).isEmpty()) {
          source.guess(parent.ref(i));
        }
      }
    }
    return child.orElseThrow(PageFault::unread);
  }

  Optional<Page> find(Page parent, int index) {
    Optional<Page> child = parent.changed(index).or(() -> source.find(parent.ref(index)));
    PageFault.requireIntact(
        child.isEmpty()
            || (child.get().height == parent.height - 1
                && child.get().count == parent.countOf(index)));
    return child;
  }

  /** The result may be too large, and is never empty. */
  private Page change(Page page, long from, long to, Page added) {
    if (page.height == 0) {
      return page.splice((int) from, (int) to, added);
    }
    int first = 0;
    long start = 0;
    while (first + 1 < page.size() && isAfter(page, first, from - start, from == to, added)) {
      start += page.countOf(first++);
    }
    List<Entry> middle = new ArrayList<>();
    int end = first;
    do {
      long count = page.countOf(end);
      long low = Math.max(0, from - start);
      long high = Math.min(count, to - start);
      Page own = end == first ? added : Page.EMPTY;
      if (high - low < count || own.size() > 0) {
        middle.addAll(changeChild(page, end, low, high, own));
      }
      start += count;
      end++;
    } while (start < to);
    Page result = page.splice(first, end, Page.of(page.height, middle));
    for (int left = first + middle.size() - 1; left >= first - 1; left--) {
      result = merged(result, left);
    }
    return result;
  }

  /** Whether a change at a child's rank begins in a later child. Between two, the key decides. */
  private static boolean isAfter(Page page, int index, long rank, boolean inserts, Page added) {
    long beyond = rank - page.countOf(index);
    return (beyond == 0 && inserts)
        ? KeyOrder.compare(added.key(0), page.key(index + 1)) >= 0
        : beyond >= 0;
  }

  private List<Entry> changeChild(Page parent, int index, long from, long to, Page added) {
    Page old = child(parent, index);
    Page page = change(old, from, to, added);
    boolean isAtAnEnd = old.height == 0 && from == to && (from == 0 || from == old.size());
    if (!isAtAnEnd || !isTooLarge(page, 0, page.size())) {
      return pieces(parent.key(index), page);
    }
    // The old leaf stays as it is, so that a queue fills its pages and writes each only while new.
    Entry kept = parent.entry(index);
    List<Entry> entries;
    if (from == 0) {
      entries = pieces(kept.key(), added);
      entries.add(kept.withKey(separator(page, added.size())));
    } else {
      entries = pieces(separator(page, old.size()), added);
      entries.add(0, kept);
    }
    return entries;
  }

  /** The entries for a page's parent, after the page was split as often as it needs. */
  private List<Entry> pieces(ByteString key, Page page) {
    List<Entry> pieces = new ArrayList<>();
    split(key, page, 0, page.size(), pieces);
    return pieces;
  }

  private void split(ByteString key, Page page, int from, int to, List<Entry> pieces) {
    if (to - from > 1 && isTooLarge(page, from, to)) {
      int least = page.height == 0 ? 1 : SPLIT_CHILDREN_MIN / 2;
      int half = (page.startOf(from) + page.startOf(to)) >>> 1;
      int cut = from + least;
      while (cut < to - least && page.startOf(cut + 1) <= half) {
        cut++;
      }
      split(key, page, from, cut, pieces);
      split(separator(page, cut), page, cut, to, pieces);
      return;
    }
    Page piece = to - from == page.size() ? page : page.slice(from, to);
    if (from > 0 && page.height > 0) {
      piece = piece.with(0, piece.entry(0).withKey(ByteString.EMPTY));
    }
    pieces.add(Entry.above(key, piece));
  }

  /** The shortest key that parts an entry from those before it. */
  private static ByteString separator(Page page, int index) {
    ByteString key = page.key(index);
    return page.height > 0
        ? key
        : key.substring(
            0,
            Math.min(
                key.size(),
                Arrays.mismatch(page.key(index - 1).toByteArray(), key.toByteArray()) + 1));
  }

  /**
   * The page after its child {@code left} has merged with the next, if both exist and are small.
   */
  private Page merged(Page page, int left) {
    if (left < 0 || left + 1 >= page.size()) {
      return page;
    }
    ByteString key = page.height > 1 ? page.key(left + 1) : ByteString.EMPTY;
    if (!isSmall((long) page.ref(left).pageBytes() + page.ref(left + 1).pageBytes() + key.size())) {
      return page;
    }
    Page first = child(page, left);
    Page second = child(page, left + 1);
    Page both = first.splice(first.size(), first.size(), second);
    if (both.height > 0) {
      both = merged(both.with(first.size(), second.entry(0).withKey(key)), first.size() - 1);
    }
    return page.splice(
        left, left + 2, Page.of(page.height, List.of(Entry.above(page.key(left), both))));
  }

  private boolean isTooLarge(Page page, int from, int to) {
    return page.startOf(to) - page.startOf(from) > source.pageBytes()
        && (page.height == 0 || to - from >= SPLIT_CHILDREN_MIN);
  }

  private boolean isSmall(long pageBytes) {
    return pageBytes <= source.pageBytes() * 3L / 4;
  }
}
