package io.flotilla.deploy.cli;

import io.flotilla.deploy.config.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;

/** Finds the command that someone meant who mistyped it, or who knows another store. */
final class Suggestions {
  private static final int EDITS_MAX = 2;

  private record Synonyms(String command, String words) {}

  private static final List<Synonyms> SYNONYMS =
      List.of(
          new Synonyms("put", "set write insert update"),
          new Synonyms("put --ttl", "setex psetex"),
          new Synonyms("put --if-version 0", "setnx create"),
          new Synonyms("get", "read cat"),
          new Synonyms("get -o json", "ttl pttl"),
          new Synonyms("delete", "del rm remove unlink"),
          new Synonyms("get-many", "mget"),
          new Synonyms("put-many", "mset"),
          new Synonyms("scan", "keys ls list range select"),
          new Synonyms("count", "dbsize"),
          new Synonyms("incr", "incrby decr decrby increment"),
          new Synonyms("touch --ttl", "expire pexpire"),
          new Synonyms("touch --forever", "persist"),
          new Synonyms("txn", "multi begin"),
          new Synonyms("watch", "subscribe"),
          new Synonyms("export", "dump"),
          new Synonyms("ctl status", "status info ping"));

  private Suggestions() {}

  /** What to type in place of {@code typed}, which is no subcommand of {@code parent}. */
  static Optional<String> of(String typed, CommandLine parent) {
    String word = typed.toLowerCase(Locale.ROOT);
    List<String> known = List.copyOf(parent.getSubcommands().keySet());
    String nearest = Spelling.nearest(word, known);
    int edits = Spelling.distance(word, nearest);
    if (edits == 0) {
      return Optional.of(nearest);
    }
    return SYNONYMS.stream()
        .filter(
            each -> parent.getParent() == null && List.of(each.words().split(" ")).contains(word))
        .map(Synonyms::command)
        .findFirst()
        .or(() -> below(word, parent))
        .or(() -> Optional.of(nearest).filter(_ -> edits <= EDITS_MAX && edits < word.length()));
  }

  private static Optional<String> below(String word, CommandLine parent) {
    return parent.getSubcommands().entrySet().stream()
        .filter(each -> each.getValue().getSubcommands().containsKey(word))
        .map(each -> each.getKey() + " " + word)
        .findFirst();
  }
}
