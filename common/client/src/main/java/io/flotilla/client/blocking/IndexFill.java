package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.VersionedValue;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adds to a step the entries that some rows lack in one index, or have in a wrong form. */
record IndexFill<V>(TableStep<V> step, Index<V> index) {
  /**
   * Why a row gets no entry from this code.
   *
   * @param mayHaveEntry whether its tuple is unknown, so that other code may have given it one
   */
  record Problem(ByteString row, long version, FlotillaException cause, boolean mayHaveEntry) {}

  List<Problem> add(List<ByteString> rows) {
    step.prefetch(rows);
    step.prefetchLifetimes(rows);
    List<Problem> problems = new ArrayList<>();
    Map<ByteString, ByteString> entryOfRow = new LinkedHashMap<>();
    for (ByteString row : rows) {
      Optional<VersionedValue> found = step.before(row);
      try {
        found
            .map(value -> step.layout.rows.valueOf(row, value.valueOf(row)))
            .flatMap(value -> step.layout.entry(index, row, value))
            .ifPresent(entry -> entryOfRow.put(row, entry));
      } catch (FlotillaException unreadable) {
        problems.add(new Problem(row, found.orElseThrow().version(), unreadable, true));
      }
    }
    step.prefetch(entryOfRow.values());
    step.prefetchLifetimes(entryOfRow.values());
    entryOfRow.forEach((row, entry) -> {
      try {
        add(row, entry);
      } catch (FlotillaException refusal) {
        if (!List.of(Code.DUPLICATE, Code.UNREADABLE, Code.INVALID_ARGUMENT)
            .contains(refusal.code())) {
          throw refusal;
        }
        problems.add(new Problem(row, step.before(row).orElseThrow().version(), refusal, false));
      }
    });
    return problems;
  }

  private void add(ByteString row, ByteString entry) {
    Expiry lifetime = step.lifetimeToShare(row);
    Write put = step.layout.put(index, entry, row, lifetime);
    if (index.isUnique) {
      step.requireFree(index, entry, row);
    }
    boolean hasValue =
        step.get(entry).map(VersionedValue::storedBytes).equals(Optional.of(put.getPut()));
    if (!hasValue || !lasts(step.lifetime(entry), put.getExpiry(), lifetime)) {
      step.write(put);
    }
  }

  /**
   * A writer's entry has a TTL of its own, so its deadline need only not precede that of its row.
   */
  private static boolean lasts(Expiry stored, Expiry wanted, Expiry ofRow) {
    return stored.getWhenCase() == wanted.getWhenCase()
        && stored.getLease().getId() == wanted.getLease().getId()
        && (!stored.hasAtMs() || stored.getAtMs() > ofRow.getAtMs());
  }
}
