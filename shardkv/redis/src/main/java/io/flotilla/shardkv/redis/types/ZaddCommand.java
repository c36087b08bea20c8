package io.flotilla.shardkv.redis.types;

import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Cost;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One call of ZADD, or of ZINCRBY, which is ZADD with INCR. Pure. */
final class ZaddCommand {
  private static final List<String> OPTIONS = List.of("nx", "xx", "gt", "lt", "ch", "incr");

  private final Set<String> options = new TreeSet<>();
  private final List<Scored> given = new ArrayList<>();

  private ZaddCommand(Request request) {
    if (request.keyword(0).equals("zincrby")) {
      options.add("incr");
    }
    int at = 2;
    while (at < request.size() && OPTIONS.contains(request.keyword(at))) {
      options.add(request.keyword(at++));
    }
    int left = request.size() - at;
    Arguments.require(left > 0 && left % 2 == 0);
    if (has("nx") && has("xx")) {
      throw new CommandError("XX and NX options at the same time are not compatible");
    } else if (Stream.of("nx", "gt", "lt").filter(this::has).count() > 1) {
      throw new CommandError("GT, LT, and/or NX options at the same time are not compatible");
    } else if (has("incr") && left > 2) {
      throw new CommandError("INCR option supports a single increment-element pair");
    }
    for (; at < request.size(); at += 2) {
      double score =
          Scores.parse(request.word(at))
              .orElseThrow(() -> new CommandError("value is not a valid float"));
      given.add(new Scored(request.word(at + 1), score));
    }
  }

  static Reply zadd(Request request, Rows rows) {
    // A request can hold more numerals than a command has time to read.
    long work = (long) Scores.PARSE_WORK * (request.size() / 2);
    if (!rows.allows(Cost.WORK, work)) {
      // The refusal names the collection that is open.
      rows.open(request.word(1), Kind.ZSET);
    }
    rows.charge(work);
    return new ZaddCommand(request).apply(Ranking.open(rows, request.word(1)), rows);
  }

  private boolean has(String option) {
    return options.contains(option);
  }

  private Reply apply(Ranking ranking, Rows rows) {
    long counted = 0;
    OptionalDouble score = OptionalDouble.empty();
    for (Scored each : given) {
      Optional<Double> old = ranking.score(each.member());
      score = old.isPresent() ? replacing(old.get(), each.score()) : adding(each.score());
      if (score.isPresent()) {
        ranking.put(each.member(), score.getAsDouble());
        counted += old.isEmpty() || (has("ch") && old.get() != score.getAsDouble()) ? 1 : 0;
      }
    }
    if (!has("incr")) {
      return Reply.of(counted);
    }
    return score.isPresent() ? Scores.reply(score.getAsDouble(), rows) : Reply.NIL;
  }

  private OptionalDouble adding(double score) {
    return has("xx") ? OptionalDouble.empty() : OptionalDouble.of(score);
  }

  private OptionalDouble replacing(double old, double number) {
    double score = has("incr") ? old + number : number;
    if (has("nx") || (has("gt") && score <= old) || (has("lt") && score >= old)) {
      return OptionalDouble.empty();
    } else if (Double.isNaN(score)) {
      throw new CommandError("resulting score is not a number (NaN)");
    }
    return OptionalDouble.of(score);
  }
}
