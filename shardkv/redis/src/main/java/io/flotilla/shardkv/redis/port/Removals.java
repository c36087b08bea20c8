package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.script.Programs;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Which commands save the data of their keys, and which may destroy it. Pure. */
final class Removals {
  /** These writes return what they remove, or put it into another key. */
  private static final String TAKING =
      ".*pop.*|.*move|h?getdel|h?getex|getset|renamenx|x(readgroup|.*claim)";

  private static final Pattern SAVING = Pattern.compile(TAKING + "|copy|rename");
  private static final Pattern HARMLESS =
      Pattern.compile(
          TAKING + "|.*(incr|decr|push).*|.*nx|append|linsert|(s|x|pf)add|xack|persist");
  private static final Pattern REMOVING =
      Pattern.compile(TAKING + "|.*(del|rem|trim|expire).*|unlink");
  private static final Pattern EXPIRY = Pattern.compile("p?expire");

  private static final Pattern BULK_READ =
      Pattern.compile(".scan|.*range.*|hgetall|hvals|smembers|m?get|dump");

  /** These missing commands can read more keys than their stand-ins have. */
  private static final Pattern WIDE_READ = Pattern.compile("fcall.*|migrate|swapdb|xreadgroup");

  /** Smaller arguments are far below the limits of an element and of a string. */
  private static final int LARGE_CALL_BYTES = 512 << 10;

  private Removals() {}

  /**
   * The name of the command as its client has sent it, or the SHA-1 of its script. Only a call that
   * can be refused for its own size names its script.
   */
  static String reader(Command command, Request request) {
    if (!command.has(Command.Flag.SCRIPT)) {
      return command.name();
    }
    if (request.words().stream().mapToLong(ByteString::size).sum() < LARGE_CALL_BYTES) {
      return Veto.SEVERAL;
    }
    if (!ScriptSources.isByName(command)) {
      return Programs.sha(request.word(1));
    }
    return request.word(1).size() == ScriptSources.SHA_CHARS ? request.keyword(1) : command.name();
  }

  /** A read in the place of a missing command that returns or copies data in Redis. */
  static Optional<Command> standInFor(Request request) {
    String name = request.keyword(0);
    Optional<Command> read =
        switch (name) {
          case "sort", "sort_ro", "move", "xclaim", "xautoclaim" -> read(name, 1, 1);
          case "geosearchstore", "xinfo" -> read(name, 2, 2);
          case "migrate" -> read(name, 3, 3);
          case "pfcount", "pfmerge" -> read(name, 1, -1);
          case "fcall", "fcall_ro" -> read(name, 3, 0);
          case "xreadgroup" -> read(name, 5, 0).map(it -> it.with(Command.Flag.STREAM_KEYS));
          case "swapdb" -> read(name, 0, 0);
          default ->
              name.startsWith("geo") && !name.equals("geoadd")
                  ? read(name, 1, 1)
                  : Optional.empty();
        };
    return read.filter(command -> request.size() >= command.firstKey());
  }

  private static Optional<Command> read(String name, int firstKey, int lastKey) {
    return Optional.of(new Command(name, -1, Command.Kind.READ, firstKey, lastKey, 1));
  }

  /** Whether the request can read keys that it does not name. */
  static boolean readsAnyKey(Command command, Request request) {
    return command.has(Command.Flag.SCRIPT)
        || WIDE_READ.matcher(command.name()).matches()
        || (command.name().startsWith("sort") && hasGetOption(command, request));
  }

  /** Whether the command takes data out of its keys, at once or at a deadline. */
  static boolean removes(Command command) {
    return command.kind() == Command.Kind.WRITE && REMOVING.matcher(command.name()).matches();
  }

  /** Whether the request sets a deadline that lies ahead. */
  private static boolean givesLifetime(Command command, Request request) {
    return EXPIRY.matcher(command.name()).matches()
        && DecimalValue.parse(request.word(2)).orElse(0) > 0;
  }

  /** Whether the command reads all data of its keys, at once or page by page. */
  static boolean readsInBulk(Command command) {
    return command.kind() == Command.Kind.READ && BULK_READ.matcher(command.name()).matches();
  }

  /** The keys of which a program may believe after the request that it has another copy. */
  static List<ByteString> savedKeys(Command command, Request request) {
    boolean saves =
        alwaysSaves(command) || command.has(Command.Flag.SCRIPT) || hasGetOption(command, request);
    return saves ? command.keys(request) : List.of();
  }

  /** Whether the command returns or copies data, whatever its arguments are. */
  static boolean alwaysSaves(Command command) {
    return (command.kind() == Command.Kind.READ && !command.name().equals("watch"))
        || command.has(Command.Flag.STORES)
        || SAVING.matcher(command.name()).matches();
  }

  private static boolean hasGetOption(Command command, Request request) {
    int firstOption =
        switch (command.name()) {
          case "set" -> 3;
          case "bitfield", "sort", "sort_ro" -> 2;
          default -> request.size();
        };
    return IntStream.range(firstOption, request.size())
        .anyMatch(at -> request.keyword(at).equals("get"));
  }

  /** The keys whose data the request may remove or overwrite unseen. */
  static List<ByteString> endangeredKeys(Command command, Request request) {
    // A lifetime leaves the program time to read again, and a counter without one would never end.
    if (givesLifetime(command, request) || HARMLESS.matcher(command.name()).matches()) {
      return List.of();
    }
    return command.keys(request).stream()
        .filter(key -> command.role(request, key) == Access.Role.WRITE)
        .toList();
  }
}
