package io.flotilla.bench.simulation.sites;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.model.Ledger;
import io.flotilla.bench.simulation.model.Texts;
import io.flotilla.bench.simulation.sites.Site.Change;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.copies.mirror.LostWrites;
import io.flotilla.shardkv.store.row.Lifetime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Takes the lists of lost writes of one disaster, and compares them with the old primary's past.
 */
final class JudgedLosses {
  private final Set<JsonLine.Change> saved = new LinkedHashSet<>();

  private final String name;

  JudgedLosses(String name) {
    this.name = name;
  }

  /** The file of one mirror. Only a finished list outlasts a kill. */
  LostWrites file() {
    List<JsonLine.Change> open = new ArrayList<>();
    return new LostWrites() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public void begin(LostLine.Header header) {
        open.clear();
      }

      @Override
      public void add(LostLine.Write write) {
        open.add(write.change());
      }

      @Override
      public void finish(long writes) {
        saved.addAll(open);
      }
    };
  }

  /** How many of the listed writes are of a kind. */
  int count(Predicate<JsonLine.Change> isOfKind) {
    return (int) saved.stream().filter(isOfKind).count();
  }

  /**
   * The lists must have exactly the writes of applications among the changes {@code after} the
   * fork.
   */
  void requireAll(List<Change> after) {
    List<Change> writes = after.stream().filter(Change::isWrite).toList();
    requireOnly(writes);
    writes.forEach(this::requireListed);
  }

  /**
   * docs/run/standby.md: without a history, "the file has only the last state of each key. It then
   * lacks a delete if the other cluster has changed the same key".
   *
   * @param atFork the keys of the old primary at the fork
   * @param isUntouched whether the successor still has a key as it has inherited it
   */
  void requireLastStates(
      List<Change> after, Contents atFork, Predicate<ByteString> isUntouched, long nowMillis) {
    Map<ByteString, Change> last = new LinkedHashMap<>();
    List<Change> allowed = new ArrayList<>();
    for (Change change : after) {
      if (change.isWrite()) {
        last.put(change.key(), change);
        allowed.add(change);
      } else if (change.isExpired()) {
        // A lost put or a lost revoke may have ended the key before the deadline of its copy.
        boolean followsWrite = last.remove(change.key()) != null;
        if (followsWrite || Lifetime.of(atFork.get(change.key())).lease() != 0) {
          allowed.add(change);
        }
      }
    }
    requireOnly(allowed);
    for (Change write : last.values()) {
      if (write
          .row()
          .map(row -> !Contents.isDue(row, nowMillis))
          .orElseGet(() -> isUntouched.test(write.key()))) {
        requireListed(write);
      }
    }
  }

  private void requireOnly(List<Change> lost) {
    for (JsonLine.Change line : saved) {
      Check.that(
          lost.stream().anyMatch(change -> isOf(line, change)),
          "lost writes: %s is listed, but was not lost",
          Texts.of(line.key()));
    }
  }

  private void requireListed(Change write) {
    Check.that(
        Ledger.isOfLock(write.key()) || saved.stream().anyMatch(line -> isOf(line, write)),
        "lost writes: no list says that %s",
        write);
  }

  /** The line of a leased key has a deadline of its lease. */
  private static boolean isOf(JsonLine.Change line, Change change) {
    Lifetime lifetime = Lifetime.of(change.row());
    return line.key().equals(change.key())
        && line.value().equals(change.value())
        && (lifetime.lease() == 0
            ? line.expiresAt() == lifetime.expiresAt()
            : line.expiresAt() != 0);
  }
}
