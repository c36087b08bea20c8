package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.pages.Page;
import io.flotilla.shardkv.redis.pages.PageFault;
import io.flotilla.shardkv.redis.pages.PageRef;
import io.flotilla.shardkv.redis.pages.PageSource;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.rows.PageCache.Name;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** The pages that one run over {@link Rows} has used, and those that it lacks. Pure. */
final class PageUse {

  /** After so many pages no further job joins a commit, because few more fit a transaction. */
  private static final int SHARED_PAGES_MAX = 128;

  private final KnownPages known;
  private final Rows rows;
  private final Set<Name> used = new LinkedHashSet<>();
  private final Set<Name> lacking = new LinkedHashSet<>();
  private long bytes;
  private boolean hasGuessed;
  private boolean lackedBeforeCommand;

  PageUse(KnownPages known, Rows rows) {
    this.known = known;
    this.rows = rows;
  }

  void beginCommand() {
    lackedBeforeCommand = !lacking.isEmpty();
  }

  /** With any, the run means nothing. */
  Set<Name> lacking() {
    return lacking;
  }

  long bytes() {
    return bytes;
  }

  boolean hasUsedEnough() {
    return used.size() > SHARED_PAGES_MAX;
  }

  PageSource sourceOf(ByteString head, long id) {
    return new Source(head, id);
  }

  /** Counts pages that the run holds in memory from now on, or throws. */
  void hold(long more) {
    long bytesMax = known.workLimit.pageBytes();
    if (!rows.allows(bytes + more, bytesMax)) {
      // The refusal needs none of the pages that this command has asked for.
      if (!lackedBeforeCommand) {
        lacking.clear();
      }
      throw PageFault.of(
          Refusal.WORK,
          "a command or transaction may read "
              + bytesMax
              + " bytes of pages with this node's heap; work in parts, such as ranges or scans");
    }
    bytes += more;
  }

  private PageFault tooMuch() {
    return PageFault.of(
        Refusal.WORK,
        "a command or transaction may read about 32 MiB or 250,000 elements of collections, and"
            + " change about 80,000 one by one; work in parts, such as ranges or scans");
  }

  private final class Source implements PageSource {
    private final ByteString head;
    private final long id;
    private boolean hasLacked;

    Source(ByteString head, long id) {
      this.head = head;
      this.id = id;
    }

    @Override
    public Optional<Page> find(PageRef ref) {
      Name name = new Name(head, id, ref);
      if (known.isDamaged(name)) {
        throw PageFault.damaged();
      }
      if (!used.contains(name)) {
        hold(ref.pageBytes());
        used.add(name);
      }
      Optional<Page> page = known.find(name);
      if (page.isEmpty()) {
        hasLacked = true;
        lacking.add(name);
      }
      return page;
    }

    @Override
    public void guess(PageRef ref) {
      Name name = new Name(head, id, ref);
      if (ref.pageBytes() <= 2 * pageBytes() && known.find(name).isEmpty()) {
        lacking.add(name);
      }
    }

    @Override
    public int takeGuesses() {
      int guesses = hasGuessed ? 0 : known.guesses();
      hasGuessed = true;
      return guesses;
    }

    @Override
    public void charge(long units) {
      spend(Cost.WORK, units);
    }

    @Override
    public void chargeRead(long readBytes) {
      spend(Cost.BYTES_READ, readBytes);
    }

    private void spend(Cost cost, long units) {
      if (!rows.allows(cost, units)) {
        throw tooMuch();
      }
      rows.charge(cost, units);
    }

    @Override
    public void chargeLight(long units) {
      charge(rows.light(units));
    }

    @Override
    public boolean hasLacked() {
      return hasLacked;
    }

    @Override
    public int pageBytes() {
      return known.cache.pageBytes();
    }
  }
}
