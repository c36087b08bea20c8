package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.pages.Page;
import io.flotilla.shardkv.redis.pages.PageFault;
import io.flotilla.shardkv.redis.rows.PageCache.Name;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The pages that one attempt of a {@code Commit} has read, and what else stays the same in all its
 * runs. One thread at a time.
 */
public final class KnownPages {
  /** So many rounds of reads lead down a tree and to a neighbour, so they need no guesses. */
  private static final int PLAIN_ROUNDS = 4;

  private static final int GUESSES_MAX = 128;

  final PageCache cache;
  final WorkLimit workLimit;

  /** The source of stamps, ids and the choices of commands. No two attempts may share it. */
  public final long seed;

  private final Map<Name, Page> pages = new LinkedHashMap<>();
  private final Set<Name> damaged = new LinkedHashSet<>();
  private int rounds;

  public KnownPages(PageCache cache, WorkLimit workLimit, long seed) {
    this.cache = cache;
    this.workLimit = workLimit;

    this.seed = seed;
  }

  /** A page that was found once stays, whatever the cache drops. */
  Optional<Page> find(Name name) {
    if (!pages.containsKey(name)) {
      cache.find(name).ifPresent(page -> pages.put(name, page));
    }
    return found(name);
  }

  /** A page that {@link #find} has returned, or that was read. */
  Optional<Page> found(Name name) {
    return Optional.ofNullable(pages.get(name));
  }

  boolean isDamaged(Name name) {
    return damaged.contains(name);
  }

  /**
   * Takes the row of a page, and returns whether it is the version that was wanted. If not, the row
   * is outdated, its head has changed meanwhile, or the collection is damaged.
   */
  public boolean add(Name name, ByteString row) {
    try {
      // SAFETY redis-read-pages-have-their-stamp: a reply would mix two versions of a collection
      if (Page.stampOf(row) == name.stamp()) {
        Page page = Page.decode(row);
        pages.put(name, page);
        damaged.remove(name);
        cache.keep(name, page);
        return true;
      }
    } catch (PageFault noPage) {
      // It counts like a missing row.
    }
    damaged.add(name);
    return false;
  }

  /** Frees the pages once no further run needs them. */
  public void drop() {
    pages.clear();
  }

  public void beginRound() {
    rounds++;
  }

  /** How many neighbours of a lacking page to read. It doubles, as long as the pages are used. */
  int guesses() {
    double doubled = Math.scalb(1.0, rounds - PLAIN_ROUNDS);
    return (int) Math.min(doubled, Math.min(GUESSES_MAX, pages.size() / 2));
  }
}
