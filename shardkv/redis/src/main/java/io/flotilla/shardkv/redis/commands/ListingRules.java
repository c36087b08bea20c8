package io.flotilla.shardkv.redis.commands;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.Glob;
import io.flotilla.shardkv.redis.pages.Head;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import io.flotilla.shardkv.redis.rows.Rule;
import io.flotilla.shardkv.redis.rows.ScriptAttempt;
import io.flotilla.v1.GetResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** KEYS and SCAN in a script, which sees a listing of the store under its own writes. Pure. */
public final class ListingRules {
  private static final List<Rule> RULES = List.of(rule("keys", 2), rule("scan", -2));

  private ListingRules() {}

  private static Rule rule(String name, int arity) {
    return new Rule(
        Command.keyless(name, arity, Command.Kind.READ), Rule.Needs.HEAD, ListingRules::call);
  }

  /** Only a script may use these rules. */
  public static Optional<Rule> ruleOf(String name) {
    return RULES.stream().filter(rule -> rule.command().name().equals(name)).findFirst();
  }

  /** Answers the call of a script, or ends its run. */
  private static Reply call(Request request, Rows rows) {
    if (rows.lacksRows() || rows.lacksPages()) {
      throw ScriptAttempt.needs("rows that were not read");
    }
    Reply listed = rows.attempt().orElseThrow().listing(request);
    if (!(listed instanceof Reply.Array array)) {
      throw CommandError.endingScript(listed);
    } else if (request.keyword(0).equals("keys")) {
      return afterWrites(array, Glob.in(request.database(), request.word(1)), request, true, rows);
    }
    Reply cursor = array.items().get(0);
    Glob glob =
        Glob.in(request.database(), option(request, "match").orElse(ByteString.copyFromUtf8("*")));
    Reply.Array keys = (Reply.Array) array.items().get(1);
    return Reply.array(
        cursor, afterWrites(keys, glob, request, cursor.equals(Reply.of("0")), rows));
  }

  /** The store has not seen the writes of the run. The last page gets the keys that it has made. */
  private static Reply afterWrites(
      Reply.Array listed, Glob glob, Request request, boolean isLastPage, Rows rows) {
    rows.charge(ReplyWriter.bytesMax(listed) + rows.written().size());
    Optional<String> type =
        option(request, "type").map(word -> word.toStringUtf8().toLowerCase(Locale.ROOT));
    boolean isFirstPage = request.keyword(0).equals("keys") || request.text(1).equals("0");
    Set<Reply> names = new LinkedHashSet<>(listed.items());
    for (ByteString key : rows.written().keySet()) {
      if (key.startsWith(glob.prefix())) {
        rows.charge(glob.workFor(key));
        Reply name = Reply.of(Databases.nameOf(key, request.database()));
        String found = rows.kind(key).map(Kind::typeName).orElse("string");
        if (!rows.has(key) || !type.orElse(found).equals(found)) {
          names.remove(name);
        } else if (isLastPage
            && glob.matches(key)
            && (isFirstPage || !isInStore(key, type, rows))) {
          names.add(name);
        }
      }
    }
    return new Reply.Array(List.copyOf(names));
  }

  /** Whether a scan of the store finds the key, so that one of its pages has it already. */
  private static boolean isInStore(ByteString key, Optional<String> type, Rows rows) {
    GetResponse row = rows.read(key);
    Optional<String> stored =
        row.getCollection()
            ? Head.kindOf(row.getValue()).map(Kind::typeName)
            : Optional.of("string");
    return row.getFound() && (type.isEmpty() || type.equals(stored));
  }

  private static Optional<ByteString> option(Request request, String name) {
    for (int i = request.size() - 2; i >= 2; i -= 2) {
      if (request.keyword(i).equals(name)) {
        return Optional.of(request.word(i + 1));
      }
    }
    return Optional.empty();
  }
}
