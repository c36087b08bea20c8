package io.flotilla.shardkv.redis;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.redis.resp.Refusal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * A pattern of keys or channels, with {@code *}, {@code ?}, {@code [a-z]} and backslashes. Pure.
 */
public final class Glob {
  /** Matching one key can take its length times this many steps. */
  private static final int REST_BYTES_MAX = 256;

  private static final int BYTE_VALUES = 256;

  private final ByteString prefix;

  /** The bytes that fit at each position after the prefix. A star has none. */
  private final List<Optional<BitSet>> rest = new ArrayList<>();

  public Glob(ByteString pattern) {
    ByteString.Output literal = ByteString.newOutput();
    int at = 0;
    for (; at < pattern.size() && "*?[".indexOf(pattern.byteAt(at)) < 0; at++) {
      at = unescaped(pattern, at);
      literal.write(pattern.byteAt(at));
    }
    prefix = literal.toByteString();
    if (prefix.size() > KeyLimits.KEY_BYTES_MAX || pattern.size() - at > REST_BYTES_MAX) {
      throw CommandError.of(
          Refusal.BYTES,
          "a pattern has at most "
              + KeyLimits.KEY_BYTES_MAX
              + " bytes before its first wildcard, and "
              + REST_BYTES_MAX
              + " from there on");
    }
    for (; at < pattern.size(); at++) {
      BitSet fitting = new BitSet();
      boolean isStar = is(pattern, at, '*');
      if (is(pattern, at, '?')) {
        fitting.set(0, BYTE_VALUES);
      } else if (is(pattern, at, '[')) {
        at = readClass(pattern, at + 1, fitting);
      } else {
        at = unescaped(pattern, at);
        fitting.set(unsigned(pattern, at));
      }
      rest.add(isStar ? Optional.empty() : Optional.of(fitting));
    }
  }

  /** A pattern for the keys of a database. */
  public static Glob in(int database, ByteString pattern) {
    return new Glob(Databases.prefix(database).concat(pattern));
  }

  /** Returns the position of the closing bracket. Without one, the class ends with the pattern. */
  private static int readClass(ByteString pattern, int from, BitSet fitting) {
    boolean isNegated = is(pattern, from, '^');
    int at = isNegated ? from + 1 : from;
    for (; at < pattern.size() && !is(pattern, at, ']'); at++) {
      if (!is(pattern, at, '\\') && is(pattern, at + 1, '-') && at + 2 < pattern.size()) {
        int first = unsigned(pattern, at);
        at += 2;
        int last = unsigned(pattern, at);
        fitting.set(Math.min(first, last), Math.max(first, last) + 1);
      } else {
        at = unescaped(pattern, at);
        fitting.set(unsigned(pattern, at));
      }
    }
    if (isNegated) {
      fitting.flip(0, BYTE_VALUES);
    }
    return at;
  }

  private static int unescaped(ByteString pattern, int at) {
    return is(pattern, at, '\\') && at + 1 < pattern.size() ? at + 1 : at;
  }

  private static boolean is(ByteString pattern, int at, char wanted) {
    return at < pattern.size() && pattern.byteAt(at) == wanted;
  }

  private static int unsigned(ByteString bytes, int at) {
    return bytes.byteAt(at) & 0xff;
  }

  /** What all matching keys begin with. */
  public ByteString prefix() {
    return prefix;
  }

  /** The wildcards and bytes after the prefix. */
  public int positions() {
    return rest.size();
  }

  /** The most steps that matching a key can take. */
  public long workFor(ByteString key) {
    return (long) key.size() * rest.size();
  }

  /** Takes a key that begins with the prefix. After a mismatch, only the last star must grow. */
  public boolean matches(ByteString key) {
    int position = 0;
    int afterStar = -1;
    int starEnd = 0;
    for (int at = prefix.size(); at < key.size(); ) {
      if (position < rest.size() && rest.get(position).isEmpty()) {
        afterStar = ++position;
        starEnd = at;
      } else if (position < rest.size()
          && rest.get(position).orElseThrow().get(unsigned(key, at))) {
        position++;
        at++;
      } else if (afterStar >= 0) {
        position = afterStar;
        at = ++starEnd;
      } else {
        return false;
      }
    }
    return rest.subList(position, rest.size()).stream().allMatch(Optional::isEmpty);
  }
}
