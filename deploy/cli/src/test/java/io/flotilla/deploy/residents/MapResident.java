package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A resident that keeps a map of names to values by means of its feature.
 *
 * <p>Each round changes one name, adds two and deletes one. So the saved map, the live map and the
 * two ways to merge them all differ, and the content alone shows what an event has done.
 */
abstract sealed class MapResident implements Resident
    permits Tables, Caches, ChangeReader, RedisCollections, Users {
  /** Each round writes this name. */
  static final String CHANGING = "changing";

  /** With a round's number, the name that the next round deletes. */
  static final String BRIEF = "brief";

  private SortedMap<String, String> saved = new TreeMap<>();
  private SortedMap<String, String> live = new TreeMap<>();

  abstract void put(Home home, String name, String value);

  abstract void delete(Home home, String name);

  /** Reads the whole map, and checks all that the feature promises about it. */
  abstract SortedMap<String, String> read(Home home);

  @Override
  public void work(Home home, int round) {
    for (String name : List.copyOf(live.keySet())) {
      if (name.startsWith(BRIEF)) {
        delete(home, name);
        live.remove(name);
      }
    }
    for (String name : List.of(CHANGING, BRIEF + round, "lasting" + round)) {
      put(home, name, "v" + round);
      live.put(name, "v" + round);
    }
  }

  @Override
  public void noteSaved() {
    saved = new TreeMap<>(live);
  }

  @Override
  public void noteFlushed() {
    live.clear();
  }

  @Override
  public void inspect(Home home) {
    read(home);
  }

  @Override
  public Fate judge(Home home) {
    SortedMap<String, String> found = read(home);
    SortedMap<Fate, Map<String, String>> states = new TreeMap<>();
    states.put(Fate.KEPT, live);
    states.put(Fate.SAVED, saved);
    states.put(Fate.OVERWRITTEN, merged(live, saved));
    states.put(Fate.REFILLED, merged(saved, live));
    states.put(Fate.ABSENT, Map.of());
    live = found;
    states.values().removeIf(state -> !state.equals(found));
    assertThat(states).as("the states that equal %s", found).isNotEmpty();
    return states.firstKey();
  }

  private static Map<String, String> merged(Map<String, String> loser, Map<String, String> winner) {
    Map<String, String> both = new TreeMap<>(loser);
    both.putAll(winner);
    return both;
  }
}
