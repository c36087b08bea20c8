package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;

/** The commands that find the elements of a list by their values. Pure. */
final class ListSearches {
  /** The work for a rank in the reply of LPOS. */
  private static final long RANK_WORK = 128;

  private ListSearches() {}

  static Reply linsert(Request request, Rows rows) {
    boolean isAfter = Arguments.isSecond(request, 2, "before", "after");
    PagedMap list = Lists.open(request, rows);
    if (list.size() == 0) {
      return Reply.of(0);
    }
    BitSet found = list.search(request.word(3), /* isFromTop= */ false, 1, Long.MAX_VALUE);
    if (found.isEmpty()) {
      return Reply.of(-1);
    }
    list.insert(found.nextSetBit(0) + (isAfter ? 1L : 0L), request.word(4));
    return Reply.of(list.size());
  }

  static Reply lrem(Request request, Rows rows) {
    long count = Arguments.integer(request, 2);
    PagedMap list = Lists.open(request, rows);
    ByteString value = request.word(3);
    BitSet found = list.search(value, count < 0, limit(count), Long.MAX_VALUE);
    if (!found.isEmpty()) {
      int first = found.nextSetBit(0);
      Span span = new Span(0, list.size()).part(first, (long) found.length() - first, count < 0);
      if (span.length() == found.cardinality()) {
        list.removeRange(span.from(), span.to());
      } else {
        list.removeIf(span.from(), span.to(), element -> element.value().equals(value));
      }
    }
    return Reply.of(found.cardinality());
  }

  static Reply lpos(Request request, Rows rows) {
    long rank = 1;
    OptionalLong count = OptionalLong.empty();
    long length = 0;
    for (int i = 3; i < request.size(); i += 2) {
      Arguments.require(i + 1 < request.size());
      ByteString word = request.word(i + 1);
      switch (request.keyword(i)) {
        case "rank" -> rank = rank(word);
        case "count" ->
            count = OptionalLong.of(Arguments.atLeast(0, word, "COUNT can't be negative"));
        case "maxlen" -> length = Arguments.atLeast(0, word, "MAXLEN can't be negative");
        default -> throw CommandError.syntax();
      }
    }
    PagedMap list = Lists.open(request, rows);
    long skipped = Math.min(limit(rank) - 1, list.size());
    long wanted = Math.min(limit(count.orElse(1)), list.size());
    boolean isFromTop = rank < 0;
    BitSet found = list.search(request.word(2), isFromTop, skipped + wanted, limit(length));
    rows.charge(RANK_WORK * Math.max(0, found.cardinality() - skipped));
    List<Long> ranks =
        found.stream().skip(skipped).mapToObj(at -> isFromTop ? list.size() - 1 - at : at).toList();
    return count.isPresent() ? Replies.array(ranks, Reply::of) : Replies.first(ranks, Reply::of);
  }

  private static long rank(ByteString word) {
    long rank = Arguments.integer(word);
    if (rank == 0) {
      throw new CommandError(
          "RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use"
              + " negative to start from the end of the list");
    }
    return rank;
  }

  /** The magnitude of a number whose sign is a direction, and for which 0 means no limit. */
  private static long limit(long number) {
    return number == 0 || number == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(number);
  }
}
