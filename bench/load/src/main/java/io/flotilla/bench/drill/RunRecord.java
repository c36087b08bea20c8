package io.flotilla.bench.drill;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Printable;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a drill stores on a user's cluster before it changes anything, so that the next drill can
 * name its leftovers. Pure.
 *
 * @param id sixteen hexadecimal digits that no other run has
 * @param title its name and date
 * @param gid the group that it may add; 0 if it moves no shards
 * @param homes the group of each shard that it may move
 */
record RunRecord(String id, String title, int gid, SortedMap<Integer, Integer> homes) {
  static final String KEYS = "drill-runs/";

  private static final Pattern FORM =
      Pattern.compile(KEYS + "([0-9a-f]{16})\n(.*)\ngroup (\\d{1,9})\nshards ([0-9= ]*)");
  private static final Pattern HOME = Pattern.compile("(\\d{1,9})=(\\d{1,9})");

  /** Reads a row; empty if no drill has written it. */
  static Optional<RunRecord> parse(String key, String value) {
    Matcher form = FORM.matcher(key + "\n" + value);
    if (!form.matches()) {
      return Optional.empty();
    }
    SortedMap<Integer, Integer> homes = new TreeMap<>();
    HOME.matcher(form.group(4))
        .results()
        .forEach(home -> homes.put(Integer.valueOf(home.group(1)), Integer.valueOf(home.group(2))));
    return Optional.of(
        new RunRecord(
            form.group(1), Printable.of(form.group(2)), Integer.parseInt(form.group(3)), homes));
  }

  String key() {
    return KEYS + id;
  }

  String value() {
    String shards =
        homes.entrySet().stream()
            .map(home -> home.getKey() + "=" + home.getValue())
            .collect(Collectors.joining(" "));
    return Printable.of(title) + "\ngroup " + gid + "\nshards " + shards;
  }

  /** The start of all keys of its clients. */
  String prefix() {
    return prefix(HexFormat.fromHexDigitsToLong(id));
  }

  /** The same for any drill. */
  static String prefix(long id) {
    return "drill-" + HexFormat.of().toHexDigits(id) + "/";
  }

  /** The commands that remove what it has left, each in a new line. */
  String removal(ShardMap map) {
    List<String> commands = new ArrayList<>();
    homes.forEach((shard, home) -> {
      if (shard < map.shardCount() && map.shard(shard).target() != home) {
        commands.add("ctl move " + shard + " " + home + " --wait");
      }
    });
    if (map.groups().containsKey(gid)) {
      commands.add("ctl leave " + gid + " --no-rebalance");
    }
    commands.add("delete --prefix " + prefix());
    commands.add("delete " + key());
    return commands.stream()
        .map(command -> "\n  flotilla " + command)
        .collect(Collectors.joining());
  }
}
