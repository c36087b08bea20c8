package io.flotilla.shardkv.store.walk;

import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;

/**
 * Merges the {@link EntryWalk}s of several layers. The newest layer with a key wins.
 *
 * <p>Most entries come from the oldest layer, in long runs. The walks therefore stay sorted, so
 * that an entry of such a run costs one comparison, however many layers there are. Not thread-safe.
 */
public final class EntryMerge {
  /** The first {@link #count} have an entry. They are sorted by its key, and then by age. */
  private final Source[] sources;

  private int count;
  private boolean hasBegun;

  private static final class Source {
    final EntryView view = new EntryView();
    final EntryWalk walk;
    final int age;

    /** Whether the next source in the order has the same key, and so is overridden. */
    boolean hidesNext;

    Source(EntryWalk walk, int age) {
      this.walk = walk;
      this.age = age;
    }
  }

  public EntryMerge(List<EntryWalk> newestFirst) {
    sources = new Source[newestFirst.size()];
    for (; count < sources.length; count++) {
      sources[count] = new Source(newestFirst.get(count), count);
    }
  }

  /** Moves to the next key. Returns false at the end, and must not be called again. */
  public boolean next() throws StoreDamage {
    int last = hasBegun ? 0 : count - 1;
    while (hasBegun && sources[last].hidesNext) {
      last++;
    }
    hasBegun = true;
    // From the back, so that each source moves into a part that is sorted.
    for (int at = last; at >= 0; at--) {
      if (sources[at].walk.next(sources[at].view)) {
        sortIn(at);
      } else {
        count--;
        System.arraycopy(sources, at + 1, sources, at, count - at);
      }
    }
    return count > 0;
  }

  /** The current entry, which is valid until {@link #next}. */
  public EntryView entry() {
    return sources[0].view;
  }

  /** See {@link EntryWalk#row}. */
  public Optional<StoredRow> row() {
    return sources[0].walk.row();
  }

  /** Moves a source back to its place among those that follow it. */
  private void sortIn(int from) {
    Source source = sources[from];
    source.hidesNext = false;
    for (int at = from; at + 1 < count; at++) {
      Source other = sources[at + 1];
      int order = source.view.compareKeys(other.view);
      if (order < 0 || (order == 0 && source.age < other.age)) {
        source.hidesNext = order == 0;
        return;
      }
      other.hidesNext |= order == 0;
      sources[at] = other;
      sources[at + 1] = source;
    }
  }
}
