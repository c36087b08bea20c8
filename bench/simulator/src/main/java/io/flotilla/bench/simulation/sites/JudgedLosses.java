package io.flotilla.bench.simulation.sites;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.model.Ledger;
import io.flotilla.bench.simulation.sites.Site.Change;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.mirror.LostWrites;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Takes the lists of lost writes of one disaster, and compares them with the old primary's past.
 */
final class JudgedLosses {
  private record Write(ByteString key, Optional<ByteString> value) {
    Write(Change change) {
      this(change.key(), change.value());
    }
  }

  private final Set<Write> saved = new LinkedHashSet<>();

  /** The file of one mirror. Only a finished list outlasts a kill. */
  LostWrites file() {
    List<Write> open = new ArrayList<>();
    return new LostWrites() {
      @Override
      public void begin() {
        open.clear();
      }

      @Override
      public void add(JsonLine.Change write) {
        open.add(new Write(write.key(), write.value()));
      }

      @Override
      public void finish(long writes) {
        saved.addAll(open);
      }
    };
  }

  int size() {
    return saved.size();
  }

  /** No list may have a write that is not among the {@code lost} ones. */
  void requireOnly(List<Change> lost) {
    List<Write> writes = lost.stream().map(Write::new).toList();
    for (Write write : saved) {
      Check.that(writes.contains(write), "lost writes: %s is listed, but was not lost", write);
    }
  }

  /** The lists must have each write of an application among these changes. */
  void requireAll(List<Change> lost) {
    for (Change change : lost) {
      boolean isOwed = change.isOwn() && !change.isExpired() && !Ledger.isOfLock(change.key());
      Check.that(
          !isOwed || saved.contains(new Write(change)),
          "lost writes: no list says that %s",
          change);
    }
  }

  /** Without a history, a comparison finds only the last value of each key that is still there. */
  void requireLastValues(List<Change> lost) {
    Map<ByteString, Change> last = new LinkedHashMap<>();
    lost.stream().filter(Change::isOwn).forEach(change -> last.put(change.key(), change));
    requireAll(
        last.values().stream()
            .filter(change -> change.row().filter(row -> !row.lifetime().isLimited()).isPresent())
            .toList());
  }
}
