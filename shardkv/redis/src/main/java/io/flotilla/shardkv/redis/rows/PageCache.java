package io.flotilla.shardkv.redis.rows;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.HeapBudget;
import io.flotilla.base.shard.PageKey;
import io.flotilla.shardkv.redis.pages.Page;
import io.flotilla.shardkv.redis.pages.PageRef;
import java.util.Optional;

/**
 * The pages that this node has used last. A page is handed out only for the stamp that a head's
 * tree names, so nothing here can be stale. Any thread.
 */
public final class PageCache {
  /** The memory of a page beside its entries and its key, and that of each entry. */
  private static final int PAGE_OVERHEAD_BYTES = 256;

  private static final int ENTRY_OVERHEAD_BYTES = 8;

  /** One version of a page. */
  public record Name(PageKey key, long stamp) {
    Name(ByteString head, long id, PageRef ref) {
      this(new PageKey(head, id, ref.number()), ref.stamp());
    }
  }

  private record Kept(long stamp, Page page) {}

  private final int pageBytes;
  private final Cache<PageKey, Kept> kept;

  /** Makes an empty one, for a node with ample memory that splits its pages above this size. */
  public PageCache(int pageBytes) {
    this(pageBytes, HeapBudget.PAGES.of(HeapBudget.AMPLE_BYTES));
  }

  /** Makes an empty one that keeps up to {@code bytesMax}. */
  public PageCache(int pageBytes, long bytesMax) {
    this.pageBytes = pageBytes;
    this.kept =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(bytesMax)
            .weigher(PageCache::bytes)
            .build();
  }

  /** The size of the pages that this node writes. */
  int pageBytes() {
    return pageBytes;
  }

  Optional<Page> find(Name name) {
    Kept found = kept.getIfPresent(name.key);
    // SAFETY redis-cached-pages-have-their-stamp: another node may have rewritten the page
    if (found == null || found.stamp != name.stamp) {
      return Optional.empty();
    }
    return Optional.of(found.page);
  }

  public void keep(Name name, Page page) {
    // The key of a command may be a part of a much larger array.
    ByteString head = ByteString.copyFrom(name.key.head().asReadOnlyByteBuffer());
    kept.put(new PageKey(head, name.key.id(), name.key.number()), new Kept(name.stamp, page));
  }

  private static int bytes(PageKey key, Kept kept) {
    return PAGE_OVERHEAD_BYTES
        + key.head().size()
        + kept.page.pageBytes()
        + ENTRY_OVERHEAD_BYTES * kept.page.size();
  }
}
