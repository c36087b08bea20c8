package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.util.List;

/** A table whose second release, which comes after the backup, drops one index and adds another. */
final class Indexes implements Resident {
  private static final String PREFIX = Home.PREFIX + "indexes/";
  private static final Index<String> CONSTANT = Index.of("constant", value -> Tuple.of(value));
  private static final Index<String> DROPPED = Index.of("dropped", value -> Tuple.of(value, 1));
  private static final Index<String> ADDED = Index.of("added", value -> Tuple.of(value, 2));
  private static final List<Index<String>> ALL = List.of(CONSTANT, DROPPED, ADDED);

  @Override
  public void work(Home home, int round) {
    List<Index<String>> indexes = List.of(CONSTANT, round == 1 ? DROPPED : ADDED);
    Table<String, String> table = table(home, indexes);
    if (round == 2) {
      table.drop(DROPPED.name());
    }
    table.put("changing", "v" + round);
    table.put("lasting" + round, "v" + round);
    indexes.stream().filter(index -> !Tables.isReady(table, index)).forEach(table::build);
  }

  @Override
  public void inspect(Home home) {
    ALL.forEach(index -> Tables.checkIfReady(table(home, ALL), index));
  }

  @Override
  public Fate judge(Home home) {
    Table<String, String> table = table(home, ALL);
    List<String> ready =
        ALL.stream().filter(index -> Tables.checkIfReady(table, index)).map(Index::name).toList();
    assertThat(table.drop(DROPPED.name()))
        .as("the dropped index is defined, and %s are ready", ready)
        .isEqualTo(ready.contains(DROPPED.name()));
    return switch (String.join(" ", ready)) {
      case "constant added" -> Fate.KEPT;
      case "constant dropped" -> Fate.SAVED;
      case "constant" -> Fate.NEWER_UNREADY;
      case "" -> Fate.UNREADY;
      default -> throw new AssertionError("the ready indexes are " + ready);
    };
  }

  private static Table<String, String> table(Home home, List<Index<String>> indexes) {
    return home.store().table(PREFIX, Codec.TEXT, Codec.TEXT, indexes);
  }
}
