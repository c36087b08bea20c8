package io.flotilla.shardkv.redis;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An entry in the table of commands, with the fields that {@code COMMAND} reports.
 *
 * @param name in lower case
 * @param arity the number of words with the name; if negative, the least number
 * @param firstKey the index of the first key; 0 if the command has none
 * @param lastKey the index of the last key; if negative, it counts from the end. It is 0 if the
 *     word before the first key gives their number, and for XREAD.
 * @param keyStep the distance between two keys
 */
public record Command(
    String name, int arity, Kind kind, int firstKey, int lastKey, int keyStep, Set<Flag> flags) {
  /** What a command does, which decides its flags and the role that it needs. */
  public enum Kind {
    /** It uses no data. */
    CONNECTION,
    /** It reads its keys. One without keys checks the rights for its range itself. */
    READ,
    /** It may change its keys. */
    WRITE,
    /** It deletes all keys of a database. For the whole store, it needs an admin. */
    ADMIN
  }

  /** How a command differs from most. */
  public enum Flag {
    /** Its first argument is one more key, to which it writes what it computes from the others. */
    STORES,
    /** It reads its other keys, and writes the result to the key in its second argument. */
    COPIES,
    /** It returns a fact about its keys, such as a length, and none of their data. */
    DESCRIBES,
    /** It removes or overwrites data of its keys without returning it. */
    REMOVES,
    /** It removes its key if its second argument, a time, is not positive. */
    EXPIRES,
    /** Its keys follow the word STREAMS. */
    STREAM_KEYS,
    /** It only notes the versions of its keys, for a later EXEC. */
    WATCHES,
    /** It runs a script. */
    SCRIPT,
    /** It sends a message to a channel. */
    PUBLISHES,
    /** It changes or shows subscriptions. */
    PUBSUB,
    /** It needs no login. */
    NO_AUTH,
    /** It needs no rights, because its refusal would change what the next commands do. */
    NO_RIGHTS,
    /** It is refused inside MULTI. */
    NO_MULTI,
    /** It ends a MULTI, even if it is refused. */
    ENDS_MULTI,
    /** A subscriber may send it in version 2 of the protocol. */
    WHILE_SUBSCRIBED,
    /** Its reply says whether the cluster is a standby. */
    SHOWS_ROLE,
    /** Its reply names the leaders of slots. */
    SHOWS_TOPOLOGY,
    /** It is answered even if the port has no room for replies. */
    IGNORES_BUDGET
  }

  /** A command without flags. */
  public Command(String name, int arity, Kind kind, int firstKey, int lastKey, int keyStep) {
    this(name, arity, kind, firstKey, lastKey, keyStep, EnumSet.noneOf(Flag.class));
  }

  /** A command that only reads the keys at these places, and replaces its first argument. */
  public static Command storing(String name, int arity, int firstKey, int lastKey) {
    return new Command(name, arity, Kind.WRITE, firstKey, lastKey, 1).with(Flag.STORES);
  }

  /** A command without keys. */
  public static Command keyless(String name, int arity, Kind kind) {
    return new Command(name, arity, kind, 0, 0, 0);
  }

  /** A command whose only key is its first argument. */
  public static Command onKey(String name, int arity, Kind kind) {
    return new Command(name, arity, kind, 1, 1, 1);
  }

  /** This command with further flags. */
  public Command with(Flag... more) {
    Set<Flag> all = EnumSet.copyOf(flags);
    Collections.addAll(all, more);
    return new Command(name, arity, kind, firstKey, lastKey, keyStep, all);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /** Whether the request has a possible number of words. */
  public boolean fits(Request request) {
    return arity >= 0 ? request.size() == arity : request.size() >= -arity;
  }

  /** The keys of a request that {@link #fits}. */
  public List<ByteString> keys(Request request) {
    int start = keysStart(request);
    int end = keysEnd(request);
    if (end == start + 1 && !has(Flag.STORES)) {
      return List.of(request.word(start));
    }
    List<ByteString> keys = new ArrayList<>();
    if (has(Flag.STORES)) {
      keys.add(request.word(1));
    }
    for (int index = start; index < end; index += keyStep) {
      keys.add(request.word(index));
    }
    return keys;
  }

  /** The keys whose data a request returns or copies. A script that may write counts none. */
  public List<ByteString> readKeys(Request request) {
    List<ByteString> keys = keys(request);
    if (!has(Flag.STORES) && !has(Flag.COPIES)) {
      return kind == Kind.READ && !has(Flag.WATCHES) ? keys : List.of();
    }
    List<ByteString> sources = new ArrayList<>(keys);
    sources.remove(destination(request));
    return sources;
  }

  /** Those of the {@link #readKeys} of which its caller gets or keeps some data. */
  public List<ByteString> seenKeys(Request request) {
    return has(Flag.DESCRIBES) ? List.of() : readKeys(request);
  }

  /** The keys whose data a request removes or overwrites without returning it. */
  public List<ByteString> removedKeys(Request request) {
    if (has(Flag.STORES) || has(Flag.COPIES)) {
      return List.of(destination(request));
    }
    boolean expiresNow = has(Flag.EXPIRES) && DecimalValue.parse(request.word(2)).orElse(1) <= 0;
    return has(Flag.REMOVES) || expiresNow ? keys(request) : List.of();
  }

  private ByteString destination(Request request) {
    return request.word(has(Flag.STORES) ? 1 : 2);
  }

  /** The key whose rights hold for the channel of a request that publishes. */
  public static ByteString channelKey(Request request) {
    return Databases.prefix(request.database()).concat(request.word(1));
  }

  /** Whether a request says how many keys it has. */
  public boolean countsKeys() {
    return firstKey > 0 && lastKey == 0;
  }

  /**
   * The index of the first key. Those of XREAD follow STREAMS, and each option has one argument.
   */
  int keysStart(Request request) {
    int start = firstKey;
    while (has(Flag.STREAM_KEYS)
        && start < request.size()
        && !request.keyword(start - 1).equals("streams")) {
      start += 2;
    }
    return start;
  }

  /** The index after the last key. A request with an impossible number of keys has none. */
  int keysEnd(Request request) {
    if (has(Flag.STREAM_KEYS)) {
      int words = request.size() - keysStart(request);
      return words <= 0 || words % 2 != 0 ? 0 : request.size() - words / 2;
    } else if (countsKeys()) {
      long count = DecimalValue.parse(request.word(firstKey - 1)).orElse(0);
      return count < 0 || count > request.size() - firstKey ? 0 : firstKey + (int) count;
    } else if (lastKey < 0) {
      return request.size() + lastKey + 1;
    }
    return firstKey == 0 ? 0 : Math.min(lastKey + 1, request.size());
  }

  /** The role that the caller needs on one of the keys of a request. */
  public Access.Role role(Request request, ByteString key) {
    boolean isWritten = kind == Kind.WRITE && (!has(Flag.STORES) || key.equals(request.word(1)));
    return isWritten ? Access.Role.WRITE : Access.Role.READ;
  }

  /** The prefix of the keys that a flush deletes. */
  public ByteString flushedPrefix(Request request) {
    return Databases.prefix(name.equals("flushdb") ? request.database() : 0);
  }

  /** Checks the login, and the caller's role on every key of the request. */
  public Optional<RpcFailure> check(Request request, Access access) {
    if (kind == Kind.ADMIN) {
      ByteString prefix = flushedPrefix(request);
      return access.check(prefix.isEmpty() ? Access.Role.ADMIN : Access.Role.WRITE, prefix);
    } else if (has(Flag.PUBLISHES)) {
      return access.check(Access.Role.WRITE, channelKey(request));
    }
    for (ByteString key : keys(request)) {
      Optional<RpcFailure> refusal = access.check(role(request, key), key);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return access.checkLogin();
  }
}
