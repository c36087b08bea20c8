package io.flotilla.shardkv.redis.pages;

import java.util.Optional;

/** The stored pages of one collection, as far as they were read. */
public interface PageSource {
  /**
   * The page with this number and stamp. If it is empty, the source has noted that the page must be
   * read, and whatever the caller computes from here on is dropped.
   */
  Optional<Page> find(PageRef ref);

  /** Has a page read together with those that {@link #find} lacks. */
  void guess(PageRef ref);

  /** How many pages on each side of a lacking one are worth a {@link #guess}. */
  int takeGuesses();

  /** Accounts for work that is about to be done, and throws if that is too much. */
  void charge(long units);

  /** The same for the bytes of the elements that are handed out. */
  void chargeRead(long bytes);

  /** The same for work that hands no element out, of which a large command may do more. */
  void chargeLight(long units);

  /** Whether {@link #find} has lacked a page, so that the ranks found so far may be made up. */
  boolean hasLacked();

  /** The size above which a page is split. It is no part of the format. */
  int pageBytes();
}
