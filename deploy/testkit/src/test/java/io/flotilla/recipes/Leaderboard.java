package io.flotilla.recipes;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.util.List;

/** Scores by player, and an index by score. */
final class Leaderboard {
  private static final Index<Long> BY_SCORE = Index.of("score", score -> Tuple.of(score));

  private final Table<String, Long> scores;

  record Entry(String player, long score) {}

  Leaderboard(KeyValueStore store, String name) {
    this.scores = store.blocking().table(name + "/", Codec.TEXT, Codec.LONG, List.of(BY_SCORE));
  }

  /** Adds points, which may be negative, and returns the new score. */
  long add(String player, long points) {
    return scores.atomically(tx -> {
      long score = Math.addExact(tx.get(player).orElse(0L), points);
      tx.put(player, score);
      return score;
    });
  }

  List<Entry> top(int count) {
    return scores
        .find(BY_SCORE, Range.all().reverse().first(count))
        .map(row -> new Entry(row.key(), row.value()))
        .toList();
  }

  /** The rank of a score, from 1. Equal scores share a rank. */
  long rank(long score) {
    return 1 + scores.count(BY_SCORE, BY_SCORE.bounds().from(Tuple.of(score + 1)).range());
  }
}
