package io.flotilla.shardkv.redis.commands;

import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Deadline;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** The commands that set and show the deadline of a key. Pure. */
public final class Expiries {
  private static final List<String> CONDITIONS = List.of("nx", "xx", "gt", "lt");

  private Expiries() {}

  /** Serves EXPIRE, PEXPIRE, EXPIREAT and PEXPIREAT. */
  static Reply expire(Request request, Rows rows) {
    Set<String> conditions = conditions(request);
    Deadline deadline = deadline(request);
    LongSupplier now = rows.time(request.word(1));
    Optional<Rows.Entry> entry =
        rows.get(request.word(1))
            .filter(old ->
                conditions.stream().allMatch(each -> holds(each, old.deadline(), deadline, now)));
    entry.ifPresent(old -> rows.put(request.word(1), old.until(deadline)));
    return Reply.truth(entry.isPresent());
  }

  /** The deadline that such a command sets. */
  public static Deadline deadline(Request request) {
    String command = request.keyword(0);
    Deadline.Form form =
        switch (command) {
          case "expire" -> Deadline.Form.EX;
          case "pexpire" -> Deadline.Form.PX;
          case "expireat" -> Deadline.Form.EXAT;
          default -> Deadline.Form.PXAT;
        };
    return form.read(Arguments.integer(request.word(2)), command);
  }

  private static Set<String> conditions(Request request) {
    Set<String> conditions = new TreeSet<>();
    for (int i = 3; i < request.size(); i++) {
      if (!CONDITIONS.contains(request.keyword(i))) {
        throw new CommandError("Unsupported option " + request.quoted(i));
      }
      conditions.add(request.keyword(i));
    }
    if (conditions.contains("nx") && conditions.size() > 1) {
      throw new CommandError("NX and XX, GT or LT options at the same time are not compatible");
    }
    if (conditions.contains("gt") && conditions.contains("lt")) {
      throw new CommandError("GT and LT options at the same time are not compatible");
    }
    return conditions;
  }

  private static boolean holds(String condition, Deadline old, Deadline asked, LongSupplier now) {
    return switch (condition) {
      case "nx" -> old.isNever();
      case "xx" -> !old.isNever();
      case "gt" -> asked.compareWith(old, now) > 0;
      default -> asked.compareWith(old, now) < 0;
    };
  }

  static Reply persist(Request request, Rows rows) {
    Optional<Rows.Entry> entry = rows.get(request.word(1)).filter(old -> !old.deadline().isNever());
    entry.ifPresent(old -> rows.put(request.word(1), old.until(Deadline.NEVER)));
    return Reply.truth(entry.isPresent());
  }

  /** Serves TTL, PTTL, EXPIRETIME and PEXPIRETIME. */
  static Reply show(Request request, Rows rows, Deadline.Form form) {
    LongSupplier now = rows.time(request.word(1));
    return Reply.of(
        rows.get(request.word(1))
            .map(entry -> entry.deadline().isNever() ? -1L : form.show(entry.deadline(), now))
            .orElse(-2L));
  }
}
