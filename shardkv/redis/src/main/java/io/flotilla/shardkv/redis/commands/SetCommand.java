package io.flotilla.shardkv.redis.commands;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Deadline;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.Locale;
import java.util.Optional;

/**
 * SET and GETEX, which share their options. Pure.
 *
 * @param condition {@code nx}, {@code xx}, {@code ifeq}, {@code ifne} or empty
 * @param operand the value that {@code ifeq} or {@code ifne} compares
 * @param lifetime a {@link Deadline.Form}, {@code keepttl}, {@code persist} or empty
 * @param time the number after a form
 */
public record SetCommand(
    String condition, ByteString operand, boolean returnsOld, String lifetime, ByteString time) {

  static Reply set(Request request, Rows rows) {
    SetCommand options = ofSet(request);
    ByteString key = request.word(1);
    Deadline deadline = options.deadline("set");
    Reply old = options.returnsOld ? Strings.get(request, rows) : Reply.NIL;
    if (!options.condition.isEmpty() && !options.holds(rows, key)) {
      return old;
    }
    if (options.lifetime.equals("keepttl")) {
      deadline = rows.get(key).map(Rows.Entry::deadline).orElse(Deadline.NEVER);
    }
    rows.put(key, request.word(2), deadline);
    return options.returnsOld ? old : Reply.OK;
  }

  static Reply getex(Request request, Rows rows) {
    SetCommand options = parse(request, false);
    Optional<Rows.Entry> entry = rows.get(request.word(1));
    Reply value = Strings.get(request, rows);
    if (entry.isPresent() && !options.lifetime.isEmpty()) {
      Deadline deadline = options.deadline("getex");
      if (!deadline.isNever() || !entry.get().deadline().isNever()) {
        rows.put(request.word(1), entry.get().until(deadline));
      }
    }
    return value;
  }

  public static SetCommand ofSet(Request request) {
    return parse(request, true);
  }

  /** An option may be repeated, but it excludes the others of its kind. */
  private static SetCommand parse(Request request, boolean isSet) {
    String condition = "";
    ByteString operand = ByteString.EMPTY;
    boolean returnsOld = false;
    String lifetime = "";
    ByteString time = ByteString.EMPTY;
    for (int i = isSet ? 3 : 2; i < request.size(); i++) {
      String option = request.keyword(i);
      boolean isAllowed = isSet;
      switch (option) {
        case "get" -> returnsOld = true;
        case "nx", "xx" -> condition = only(condition, option);
        case "ifeq", "ifne" -> {
          condition = only(condition, option);
          operand = Arguments.operand(request, ++i);
        }
        case "keepttl", "persist" -> {
          lifetime = only(lifetime, option);
          isAllowed = isSet == option.equals("keepttl");
        }
        case "ex", "px", "exat", "pxat" -> {
          lifetime = only(lifetime, option);
          time = Arguments.operand(request, ++i);
          isAllowed = true;
        }
        default -> isAllowed = false;
      }
      if (!isAllowed) {
        throw CommandError.syntax();
      }
    }
    return new SetCommand(condition, operand, returnsOld, lifetime, time);
  }

  private static String only(String earlier, String option) {
    if (!earlier.isEmpty() && !earlier.equals(option)) {
      throw CommandError.syntax();
    }
    return option;
  }

  public Deadline deadline(String command) {
    return switch (lifetime) {
      case "", "keepttl", "persist" -> Deadline.NEVER;
      default ->
          Deadline.Form.valueOf(lifetime.toUpperCase(Locale.ROOT)).readPositive(time, command);
    };
  }

  private boolean holds(Rows rows, ByteString key) {
    return switch (condition) {
      case "nx" -> !rows.has(key);
      case "xx" -> rows.has(key);
      default -> rows.value(key).equals(Optional.of(operand)) == condition.equals("ifeq");
    };
  }
}
