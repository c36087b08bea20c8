package io.flotilla.shardkv.redis.rows;

import static io.flotilla.shardkv.redis.sweep.PageWrites.delete;
import static io.flotilla.shardkv.redis.sweep.PageWrites.put;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.redis.pages.Head;
import io.flotilla.shardkv.redis.pages.OrphanPages;
import io.flotilla.shardkv.redis.pages.OrphanPages.Loose;
import io.flotilla.shardkv.redis.pages.Page;
import io.flotilla.shardkv.redis.pages.PageRef;
import io.flotilla.shardkv.redis.pages.Revision;
import io.flotilla.shardkv.redis.rows.OpenCollection.Unsaved;
import io.flotilla.shardkv.redis.rows.PageCache.Name;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * What a {@code Draft} writes beside its keys. Pure.
 *
 * <p>Usually the changed pages overwrite their rows, in the transaction that writes the heads. If
 * that would be too large, the plan is <i>staged</i>: the pages go ahead into new rows, which only
 * the new head names. Until that head is written, a guard keeps the sweeper from them. It is the
 * claim of a new id, or else a note that lists them. The pages of a large RENAME or COPY are read
 * only while they are staged.
 */
public final class PagePlan {
  public static final PagePlan NONE = new PagePlan(false);

  /** More pages than these are left to a note, or to the sweeper if their id has ended. */
  private static final int DELETES_MAX = 64;

  /** What a transaction may count for a key, beside its bytes. */
  private static final int KEY_OVERHEAD_BYTES = 64;

  /** It outlasts the deadline of any call, and each batch of pages renews it. */
  private static final long CLAIM_MILLIS = 30_000;

  /**
   * The pages of one collection that go ahead, after the write of their guard.
   *
   * @param place the key of the guard
   * @param source has the key and id from which the {@code unread} pages are copied
   */
  public record Stage(
      PageKey place,
      Write guard,
      List<Revision.Written> pages,
      PageKey source,
      List<PageRef> unread) {
    public Compare isGuarded() {
      return Transaction.value(guard.getKey(), guard.getPut());
    }
  }

  /** The rows of the heads, by their keys. */
  final Map<ByteString, ByteString> heads = new LinkedHashMap<>();

  /** These share the transaction of the heads. */
  public final List<Write> writes = new ArrayList<>();

  public final List<Stage> stages = new ArrayList<>();

  /** The notes that may exist after the commit, whatever its outcome. */
  public final List<PageKey> notes = new ArrayList<>();

  /** The pages among {@link #writes}. */
  public final Map<Name, Page> pages = new LinkedHashMap<>();

  public final boolean isStaged;

  /** The memory for the pages of all stages. */
  private long stagedBytes;

  /** Whether one collection alone is too much for a plan without stages, which is then not made. */
  private boolean needsStages;

  private PagePlan(boolean isStaged) {
    this.isStaged = isStaged;
  }

  /** The plan for a run that lacks nothing. */
  public static PagePlan of(Rows rows) {
    List<HeadChange> changes = HeadChange.allOf(rows);
    if (changes.isEmpty()) {
      return NONE;
    }
    PagePlan plan = of(changes, rows.known(), false);
    return !plan.needsStages && plan.fitsWith(rows) ? plan : of(changes, rows.known(), true);
  }

  private static PagePlan of(List<HeadChange> changes, KnownPages known, boolean isStaged) {
    PagePlan plan = new PagePlan(isStaged);
    RandomGenerator random = new SplittableRandom(~known.seed);
    changes.forEach(change -> plan.add(change, known, random));
    return plan;
  }

  private void add(HeadChange change, KnownPages known, RandomGenerator random) {
    ByteString key = change.key();
    Optional<Unsaved> next = change.unsaved();
    ByteString home = next.map(Unsaved::home).orElse(key);
    long homeId = next.map(it -> it.head().id()).orElse(0L);
    Optional<Head> successor =
        next.map(Unsaved::head)
            .filter(head -> home.equals(key) && head.id() != 0 && head.hasPages());
    Revision revision = new Revision(ref -> known.found(new Name(home, homeId, ref)), random);
    // SAFETY redis-staged-pages-get-new-rows: the old head would name pages that are overwritten
    boolean overwrites = successor.isPresent() && !isStaged;
    change.stored().ifPresent(stored -> revision.release(stored, successor, overwrites));
    long id = successor.isPresent() ? homeId : random.nextLong() | 1;
    next.ifPresent(it -> heads.put(key, revision.store(it.head(), id).encode()));

    OrphanPages loose = revision.loose();
    boolean deletes =
        !isStaged
            && loose.pages().size() <= DELETES_MAX
            && loose.pages().stream().noneMatch(Loose::isTree);
    if (deletes) {
      long oldId = change.stored().map(Head::id).orElse(0L);
      loose.pages().forEach(page -> writes.add(delete(new PageKey(key, oldId, page.number()))));
    }
    PageKey guard =
        new PageKey(
            key, id, successor.isPresent() ? random.nextLong(1, OrphanPages.FIRST_PAGE) : 0);
    boolean leavesNote = successor.isPresent() && !deletes && !loose.pages().isEmpty();
    boolean isGuarded = addPages(revision, guard, new PageKey(home, homeId, 0), known.workLimit);
    if (leavesNote || isGuarded) {
      writes.add(leavesNote ? put(guard, loose.encode()) : delete(guard));
      if (!guard.isClaim()) {
        notes.add(guard);
      }
    }
  }

  /** Returns whether they go ahead under the guard. */
  private boolean addPages(Revision revision, PageKey guard, PageKey source, WorkLimit limit) {
    List<Revision.Written> written = revision.written();
    long bytes = written.stream().mapToLong(page -> page.ref().pageBytes()).sum();
    boolean copies = !revision.unread().isEmpty();
    needsStages |= copies || bytes > limit.unstagedBytes();
    if (!isStaged && !needsStages) {
      for (Revision.Written page : written) {
        Name name = new Name(guard.head(), guard.id(), page.ref());
        writes.add(put(name.key(), page.page().encode(name.stamp())));
        pages.put(name, page.page());
      }
    }
    if (!isStaged || (written.isEmpty() && !copies)) {
      return false;
    }
    stagedBytes += bytes + (copies ? limit.batchBytes() : 0);
    Write claim =
        put(guard, ByteString.EMPTY).toBuilder()
            .setExpiry(Expiry.newBuilder().setTtlMs(CLAIM_MILLIS))
            .build();
    OrphanPages unnamed =
        new OrphanPages(
            written.stream().map(page -> new Loose(page.ref().number(), false)).toList());
    Write first = guard.isClaim() ? claim : put(guard, unnamed.encode());
    return stages.add(new Stage(guard, first, written, source, revision.unread()));
  }

  private boolean fitsWith(Rows rows) {
    if (writes.isEmpty()) {
      return true;
    }
    List<ByteString> keys = rows.keysUsed();
    long bytes = bytes() + rows.writtenBytes();
    for (ByteString key : keys) {
      bytes += 2L * (key.size() + KEY_OVERHEAD_BYTES);
    }
    return keys.size() + writes.size() <= TransactionLimits.BATCH_KEYS
        && bytes <= TransactionLimits.BYTES_MAX;
  }

  /** The memory for all its writes. */
  public long bytes() {
    return bytesOf(writes) + stagedBytes;
  }

  private static long bytesOf(List<Write> writes) {
    return writes.stream().mapToLong(PagePlan::bytesOf).sum();
  }

  private static int bytesOf(Write write) {
    return KEY_OVERHEAD_BYTES + write.getKey().size() + write.getPut().size();
  }
}
