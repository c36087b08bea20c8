package io.flotilla.shardkv.redis.commands;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.List;
import java.util.function.Predicate;

/** The commands that find, remove, move and copy whole keys. Pure. */
public final class Keys {
  public static final Reply INVALID =
      Refusal.OTHER.error(
          "a key has 1 to "
              + KeyLimits.KEY_BYTES_MAX
              + " bytes, and must not begin with the prefix that is reserved for collections");

  private Keys() {}

  public static boolean isValid(ByteString key) {
    return Rows.canExist(key);
  }

  /** Those of the keys that can exist, and so have a row to read. */
  public static List<ByteString> valid(List<ByteString> keys) {
    for (ByteString key : keys) {
      if (!isValid(key)) {
        return keys.stream().filter(Keys::isValid).toList();
      }
    }
    return keys;
  }

  /**
   * Whether the command is refused for a key that cannot exist. A read answers as for a missing
   * key, and a script is checked command by command.
   */
  public static boolean mustBeValidFor(Command command) {
    return command.has(Command.Flag.WATCHES)
        || (command.kind() == Command.Kind.WRITE && !command.has(Command.Flag.SCRIPT));
  }

  static Reply del(Request request, Rows rows) {
    int removed = 0;
    for (int i = 1; i < request.size(); i++) {
      removed += rows.remove(request.word(i)) ? 1 : 0;
    }
    return Reply.of(removed);
  }

  static Reply delifeq(Request request, Rows rows) {
    return removeIf(rows, request.word(1), request.word(2)::equals);
  }

  static Reply delex(Request request, Rows rows) {
    if (request.size() == 2) {
      return del(request, rows);
    }
    if (request.size() != 4) {
      throw CommandError.arity("delex");
    }
    Predicate<ByteString> isEqual = request.word(3)::equals;
    return switch (request.keyword(2)) {
      case "ifeq" -> removeIf(rows, request.word(1), isEqual);
      case "ifne" -> removeIf(rows, request.word(1), isEqual.negate());
      default -> throw new CommandError("Invalid condition. Use IFEQ or IFNE");
    };
  }

  private static Reply removeIf(Rows rows, ByteString key, Predicate<ByteString> condition) {
    return Reply.truth(rows.value(key).filter(condition).isPresent() && rows.remove(key));
  }

  static Reply exists(Request request, Rows rows) {
    return Reply.of(request.words().stream().skip(1).filter(rows::has).count());
  }

  static Reply type(Request request, Rows rows) {
    ByteString key = request.word(1);
    return new Reply.Status(
        rows.has(key) ? rows.kind(key).map(Kind::typeName).orElse("string") : "none");
  }

  /** Serves MEMORY USAGE. Rows are on disk, so it counts only the bytes of the key and value. */
  static Reply memory(Request request, Rows rows) {
    if (!request.keyword(1).equals("usage") || request.size() < 3) {
      throw CommandError.of(
          Refusal.MISSING, "unknown subcommand or missing key. Flotilla supports MEMORY USAGE.");
    } else if (request.size() > 3
        && (request.size() != 5 || !request.keyword(3).equals("samples"))) {
      throw CommandError.syntax();
    }
    ByteString key = request.word(2);
    long bytes =
        rows.kind(key)
            .map(kind -> rows.open(key, kind))
            .map(collection -> collection.map().bytes() + collection.second().bytes())
            .orElseGet(() -> rows.length(key));
    return rows.has(key) ? Reply.of(key.size() + bytes) : Reply.NIL;
  }

  /** Serves OBJECT ENCODING, with the name that Redis has for large values of the type. */
  static Reply object(Request request, Rows rows) {
    if (!request.keyword(1).equals("encoding")) {
      throw CommandError.of(
          Refusal.MISSING, "unknown subcommand. Flotilla supports OBJECT ENCODING.");
    } else if (request.size() != 3) {
      throw CommandError.arity("object|encoding");
    }
    ByteString key = request.word(2);
    return rows.has(key) ? Reply.of(encoding(rows.kind(key).orElse(Kind.STRING))) : Reply.NIL;
  }

  private static String encoding(Kind kind) {
    return switch (kind) {
      case HASH, SET -> "hashtable";
      case LIST -> "quicklist";
      case ZSET -> "skiplist";
      case STREAM -> "stream";
      case STRING -> "raw";
    };
  }

  static Reply version(Request request, Rows rows) {
    return Reply.of(
        rows.version(request.word(1))
            .orElseThrow(() ->
                CommandError.of(
                    Refusal.OTHER,
                    "a key that MULTI or a script has written has no version before that ends")));
  }

  static Reply rename(Request request, Rows rows) {
    move(request, rows, true);
    return Reply.OK;
  }

  static Reply renamenx(Request request, Rows rows) {
    return Reply.truth(move(request, rows, false));
  }

  private static boolean move(Request request, Rows rows, boolean replaces) {
    if (!rows.has(request.word(1))) {
      throw new CommandError("no such key");
    }
    return !request.word(1).equals(request.word(2))
        && duplicate(request, rows, replaces)
        && rows.remove(request.word(1));
  }

  static Reply copy(Request request, Rows rows) {
    boolean replaces = false;
    for (int i = 3; i < request.size(); i++) {
      if (request.keyword(i).equals("replace")) {
        replaces = true;
      } else if (!request.keyword(i).equals("db")) {
        throw CommandError.syntax();
      } else {
        requireOwn(Arguments.integer(Arguments.operand(request, ++i)), request);
      }
    }
    if (request.word(1).equals(request.word(2))) {
      throw new CommandError("source and destination objects are the same");
    }
    return Reply.truth(duplicate(request, rows, replaces));
  }

  private static void requireOwn(long database, Request request) {
    if (database != request.database()) {
      throw Databases.exists(database)
          ? CommandError.of(Refusal.OTHER, "COPY stays within one database; use DUMP and RESTORE")
          : new CommandError(Databases.OUT_OF_RANGE);
    }
  }

  private static boolean duplicate(Request request, Rows rows, boolean replaces) {
    boolean copies = rows.has(request.word(1)) && (replaces || !rows.has(request.word(2)));
    if (copies) {
      rows.copy(request.word(1), request.word(2));
    }
    return copies;
  }
}
