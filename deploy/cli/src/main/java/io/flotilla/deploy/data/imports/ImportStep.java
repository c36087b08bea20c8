package io.flotilla.deploy.data.imports;

import com.google.common.collect.Lists;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.Transaction;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.command.Await;
import io.flotilla.v1.Compare;
import io.flotilla.v1.GetResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * What a change of a file would do to its key.
 *
 * @param change a delete if the file's record has expired
 * @param version the key's version when it was read; 0 if it was absent
 */
record ImportStep(JsonLine.Change change, Kind kind, long version) {
  private static final int READS_MAX = 64;

  enum Kind {
    /** The key has that state already. */
    SAME,
    CREATE,
    REPLACE,
    DELETE,
    /** The key has neither that state nor the expected one. */
    CONFLICT
  }

  /** Reads the keys, a few at a time. {@code isExpected} says whether one may be changed. */
  static List<ImportStep> read(
      FlotillaClient client,
      Predicate<JsonLine.Change> isAlive,
      List<JsonLine.Change> changes,
      BiPredicate<JsonLine.Change, GetResponse> isExpected) {
    List<ImportStep> steps = new ArrayList<>();
    for (List<JsonLine.Change> some : Lists.partition(changes, READS_MAX)) {
      List<CompletableFuture<GetResponse>> reads =
          some.stream()
              .map(each -> client.getResponse(each.key(), ReadLevel.LINEARIZABLE))
              .toList();
      for (int i = 0; i < some.size(); i++) {
        steps.add(of(some.get(i), isAlive.test(some.get(i)), Await.end(reads.get(i)), isExpected));
      }
    }
    return steps;
  }

  private static ImportStep of(
      JsonLine.Change given,
      boolean isAlive,
      GetResponse found,
      BiPredicate<JsonLine.Change, GetResponse> isExpected) {
    JsonLine.Change wanted = isAlive ? given : new JsonLine.Change(given.key(), Optional.empty());
    Kind kind;
    if (wanted.isStateOf(found)) {
      kind = Kind.SAME;
    } else if (!isExpected.test(given, found)) {
      kind = Kind.CONFLICT;
    } else if (wanted.value().isEmpty()) {
      kind = Kind.DELETE;
    } else {
      kind = found.getFound() ? Kind.REPLACE : Kind.CREATE;
    }
    return new ImportStep(wanted, kind, found.getFound() ? found.getVersion() : 0);
  }

  /** The condition that the key is still as it was read. */
  Compare unchanged() {
    return version == 0
        ? Transaction.absent(change.key())
        : Transaction.version(change.key(), version);
  }
}
