package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import io.flotilla.shardkv.redis.types.Combination.Operator;
import io.flotilla.shardkv.redis.types.Combination.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

/** One call of ZUNION, ZINTER or ZDIFF, or of their forms that store or count. Pure. */
final class CombineCommand {

  private final Request request;
  private final Rows rows;
  private final List<Source> sources = new ArrayList<>();
  private DoubleBinaryOperator aggregate = CombineCommand::sum;
  private boolean withScores;
  private long limit;

  private CombineCommand(Request request, Rows rows) {
    this.request = request;
    this.rows = rows;
  }

  static Reply reply(Request request, Rows rows, Operator operator) {
    CombineCommand command = new CombineCommand(request, rows);
    List<Scored> members = command.compute(1, operator, "withscores");
    rows.charge((long) Contents.SORT_WORK * members.size());
    return Scored.reply(members.stream().sorted(Scored.ORDER).toList(), command.withScores, rows);
  }

  static Reply store(Request request, Rows rows, Operator operator) {
    List<Scored> members = new CombineCommand(request, rows).compute(2, operator, "");
    new Ranking(rows.create(request.word(1), Kind.ZSET)).fill(members);
    return Reply.of(members.size());
  }

  static Reply zintercard(Request request, Rows rows) {
    return Reply.of(
        new CombineCommand(request, rows).compute(1, Operator.INTERSECTION, "limit").size());
  }

  /**
   * @param ownOption the option that only this form has
   */
  private List<Scored> compute(int countIndex, Operator operator, String ownOption) {
    openSources(countIndex);
    boolean weighs = operator != Operator.DIFFERENCE && !ownOption.equals("limit");
    for (int i = countIndex + 1 + sources.size(); i < request.size(); i++) {
      String option = request.keyword(i);
      int left = request.size() - i - 1;
      if (weighs && option.equals("weights") && left >= sources.size()) {
        weigh(i + 1);
        i += sources.size();
      } else if (weighs && option.equals("aggregate") && left > 0) {
        aggregate = aggregate(request.keyword(++i));
      } else if (option.equals(ownOption) && option.equals("limit") && left > 0) {
        limit = Arguments.atLeast(0, request.word(++i), "LIMIT can't be negative");
      } else {
        Arguments.require(option.equals(ownOption) && option.equals("withscores"));
        withScores = true;
      }
    }
    return new Combination(sources, aggregate, rows).compute(operator, limit);
  }

  private void openSources(int countIndex) {
    long count = Arguments.integer(request, countIndex);
    if (count < 1) {
      throw new CommandError(
          "at least 1 input key is needed for '" + request.keyword(0) + "' command");
    }
    Arguments.require(count < request.size() - countIndex);
    for (ByteString key : Arguments.from(request, countIndex + 1).subList(0, (int) count)) {
      Kind kind = rows.kind(key).filter(Kind.SET::equals).orElse(Kind.ZSET);
      sources.add(new Source(rows.open(key, kind).map(), 1));
    }
  }

  private void weigh(int firstIndex) {
    rows.charge((long) Scores.PARSE_WORK * sources.size());
    for (int i = 0; i < sources.size(); i++) {
      double weight =
          Scores.parse(request.word(firstIndex + i))
              .orElseThrow(() -> new CommandError("weight value is not a float"));
      sources.set(i, new Source(sources.get(i).map(), weight));
    }
  }

  /** Unlike {@link Math#min}, these keep the old score if the next is NaN or the other zero. */
  private static DoubleBinaryOperator aggregate(String name) {
    return switch (name) {
      case "sum" -> CombineCommand::sum;
      case "min" -> (old, next) -> next < old ? next : old;
      case "max" -> (old, next) -> next > old ? next : old;
      default -> throw CommandError.syntax();
    };
  }

  private static double sum(double old, double next) {
    return Combination.orZero(old + next);
  }
}
