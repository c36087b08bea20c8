package io.flotilla.client.blocking;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.blocking.IndexFill.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The rows that keep one build from making its index ready.
 *
 * <p>In a ready index, an unreadable row is only a <i>doubt</i> at first. Newer code may have
 * written it with its entry, which the sweep then meets, and the index is as good as before.
 */
final class BuildProblems {
  /** The rows that a failure names. */
  private static final int NAMED_MAX = 1_000;

  private final boolean isRepair;
  private final List<FlotillaException> named = new ArrayList<>();
  private long count;

  /** The versions of the doubted rows. */
  private final Map<ByteString, Long> doubts = new LinkedHashMap<>();

  BuildProblems(boolean isRepair) {
    this.isRepair = isRepair;
  }

  boolean isEmpty() {
    return count == 0;
  }

  void addAll(List<Problem> problems) {
    for (Problem problem : problems) {
      if (isRepair && problem.mayHaveEntry()) {
        doubts.put(problem.row(), problem.version());
      } else {
        add(problem.cause());
      }
    }
  }

  /** The sweep has met an entry of an unreadable row. Only that of a ready index is trusted. */
  void metEntryOf(Problem unreadable) {
    if (isRepair) {
      doubts.remove(unreadable.row());
    } else {
      add(unreadable.cause());
    }
  }

  /** After the sweep, a doubted row has no entry, unless a writer has changed it meanwhile. */
  <V> void confirmDoubts(Table<?, V> table, Index<V> index) {
    for (List<ByteString> some :
        Lists.partition(List.copyOf(doubts.keySet()), TableSource.ROWS_MAX)) {
      table
          .source
          .getAll(some)
          .forEach((row, now) -> {
            try {
              var _ =
                  table.layout.entry(index, row, table.layout.rows.valueOf(row, now.valueOf(row)));
            } catch (FlotillaException unreadable) {
              if (doubts.remove(row, now.version())) {
                add(unreadable);
              }
            }
          });
    }
  }

  FlotillaException failure(String index) {
    String rest =
        count > named.size()
            ? "; and " + (count - named.size()) + " more rows. verify() lists all duplicates"
            : "";
    return new FlotillaException(
        named.getFirst().code(),
        index
            + " is not ready; change these rows and build again, or drop it: "
            + named.stream().map(Throwable::getMessage).collect(Collectors.joining("; "))
            + rest,
        named.getFirst());
  }

  private void add(FlotillaException cause) {
    if (count++ < NAMED_MAX) {
      named.add(cause);
    }
  }
}
