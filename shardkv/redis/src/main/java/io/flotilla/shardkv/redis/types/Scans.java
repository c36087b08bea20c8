package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.Glob;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * HSCAN, SSCAN and ZSCAN. A cursor is the place of the next element, as {@link Names} gives it. So
 * it needs no memory, and a scan returns every element that stays from its first call to its last.
 * Pure.
 */
final class Scans {
  private static final int COUNT_DEFAULT = 10;
  private static final int COUNT_MAX = 1_000;

  /** A call takes no further place after this many bytes. */
  private static final int BYTES_MAX = 1 << 20;

  // As in Redis, one call returns the whole of a small collection, whatever its COUNT.
  private static final int SMALL_SIZE = 128;
  private static final int SMALL_BYTES = 16 << 10;

  private Scans() {}

  static Reply scan(Request request, Rows rows, Kind kind) {
    long cursor = cursor(request.text(2));
    PagedMap map = rows.open(request.word(1), kind).map();
    long count = COUNT_DEFAULT;
    Optional<Glob> glob = Optional.empty();
    for (int i = 3; i < request.size() && map.size() > 0; i += 2) {
      Arguments.require(i + 1 < request.size());
      if (Arguments.isSecond(request, i, "count", "match")) {
        glob = Optional.of(new Glob(request.word(i + 1)));
      } else {
        count = Math.min(Arguments.integer(request, i + 1), COUNT_MAX);
        Arguments.require(count > 0);
      }
    }
    boolean isSmall = map.size() <= SMALL_SIZE && map.bytes() <= SMALL_BYTES;
    List<Element> found = new ArrayList<>();
    long next = read(map, cursor, isSmall ? SMALL_SIZE : count, found);
    glob.ifPresent(pattern -> found.removeIf(each -> !matches(pattern, each, rows)));
    return Reply.array(Reply.of(Long.toString(next)), reply(found, kind, rows));
  }

  private static long cursor(String text) {
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException other) {
      throw new CommandError("invalid cursor");
    }
  }

  /** Adds the elements from a cursor on to {@code found}, and returns the next cursor. */
  private static long read(PagedMap map, long cursor, long count, List<Element> found) {
    if (Long.compareUnsigned(cursor, Names.PLACES) >= 0) {
      return 0;
    }
    long bytes = 0;
    long last = cursor;
    for (Element element : map.ascending(map.rank(Names.prefix(cursor)))) {
      long place = Names.place(element.key());
      // No cursor can point between the elements of one place.
      if (place != last && (found.size() >= count || bytes >= BYTES_MAX)) {
        return place;
      }
      found.add(element);
      bytes += element.key().size() + element.value().size();
      last = place;
    }
    return 0;
  }

  private static boolean matches(Glob glob, Element element, Rows rows) {
    ByteString name = Names.name(element.key());
    rows.charge(glob.workFor(name));
    return name.startsWith(glob.prefix()) && glob.matches(name);
  }

  private static Reply reply(List<Element> found, Kind kind, Rows rows) {
    if (kind == Kind.SET) {
      return Replies.array(found, Names::reply);
    }
    Function<Element, Reply> value =
        kind == Kind.HASH
            ? Replies::value
            : each -> Reply.of(Scores.text(Scores.decode(each.value()), rows));
    return new Reply.Array(Replies.inTurns(found, Names::reply, value));
  }
}
