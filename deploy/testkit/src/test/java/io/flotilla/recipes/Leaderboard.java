package io.flotilla.recipes;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.TransactionScope;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Scores by player, and an index by score. The tag keeps both in one shard. */
record Leaderboard(KeyValueStore store, String name) {
  record Entry(String player, long score) {}

  /** Adds points, which may be negative, and returns the new score. */
  long add(String player, long points) {
    return store
        .atomically(tx -> tx.get(scoreKey(player)).thenApply(old -> add(tx, player, old, points)))
        .join();
  }

  List<Entry> top(int count) {
    return store.scan(Range.prefix(index()).reverse().first(count)).join().rows().stream()
        .map(row -> row.value().value().toStringUtf8().split(" ", 2))
        .map(words -> new Entry(words[1], Long.parseLong(words[0])))
        .toList();
  }

  /** The rank of a score, from 1. Equal scores share a rank. */
  long rank(long score) {
    return 1 + store.count(Range.prefix(index()).from(index(score + 1))).join();
  }

  private long add(TransactionScope tx, String player, Optional<String> old, long points) {
    long before = old.map(Long::parseLong).orElse(0L);
    long after = Math.addExact(before, points);
    tx.delete(index(before) + player);
    tx.put(index(after) + player, after + " " + player);
    tx.put(scoreKey(player), Long.toString(after));
    return after;
  }

  private String scoreKey(String player) {
    return "{" + name + "}/score/" + player;
  }

  private String index() {
    return "{" + name + "}/index/";
  }

  /** With a fixed width and the sign bit flipped, keys sort as their scores do. */
  private String index(long score) {
    return index() + String.format(Locale.ROOT, "%016x/", score ^ Long.MIN_VALUE);
  }
}
