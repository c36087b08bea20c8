package io.flotilla.shardkv.redis;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An entry in the table of commands, with the fields that {@code COMMAND} reports.
 *
 * @param name in lower case
 * @param arity the number of words with the name; if negative, the least number
 * @param firstKey the index of the first key; 0 if the command has none
 * @param lastKey the index of the last key; if negative, it counts from the end
 * @param keyStep the distance between two keys
 */
public record Command(String name, int arity, Kind kind, int firstKey, int lastKey, int keyStep) {
  /** What a command does, which decides its flags and the role that it needs. */
  public enum Kind {
    /** It uses no data. */
    CONNECTION,
    /** It reads its keys. One without keys checks the rights for its range itself. */
    READ,
    /** It may change its keys. */
    WRITE,
    /** It changes all keys, and needs an admin. */
    ADMIN
  }

  /** A command without keys. */
  public static Command keyless(String name, int arity, Kind kind) {
    return new Command(name, arity, kind, 0, 0, 0);
  }

  /** A command whose only key is its first argument. */
  public static Command onKey(String name, int arity, Kind kind) {
    return new Command(name, arity, kind, 1, 1, 1);
  }

  /** Whether the request has a possible number of words. */
  public boolean fits(Request request) {
    return arity >= 0 ? request.size() == arity : request.size() >= -arity;
  }

  /** The keys of a request that {@link #fits}. */
  public List<ByteString> keys(Request request) {
    if (firstKey == 0) {
      return List.of();
    }
    if (firstKey == lastKey) {
      return List.of(request.word(firstKey));
    }
    List<ByteString> keys = new ArrayList<>();
    int last = lastKey < 0 ? request.size() + lastKey : lastKey;
    for (int index = firstKey; index <= last; index += keyStep) {
      keys.add(request.word(index));
    }
    return keys;
  }

  /** Checks the login, and the caller's role on every key of the request. */
  public Optional<RpcFailure> check(Request request, Access access) {
    if (kind == Kind.ADMIN) {
      return access.check(Access.Role.ADMIN, ByteString.EMPTY);
    }
    Access.Role role = kind == Kind.WRITE ? Access.Role.WRITE : Access.Role.READ;
    for (ByteString key : keys(request)) {
      Optional<RpcFailure> refusal = access.check(role, key);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return access.checkLogin();
  }
}
