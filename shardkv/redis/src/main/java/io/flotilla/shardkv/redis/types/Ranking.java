package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.rows.OpenCollection;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A sorted set, as two maps that it keeps in step. The first maps the {@link Names} of the members
 * to their {@link Scores}. The keys of the second are a score and its member, so its ranks are
 * those of the set. This is a stored format. Pure.
 */
final class Ranking {
  /** With more removals than these for each page, one pass over all pages is cheaper. */
  private static final int REMOVALS_PER_PAGE_MAX = 4;

  /** A set that keeps at most a sixteenth, and at most so many pages, is built anew. */
  private static final int REBUILT_PAGES_MAX = 256;

  private static final int REBUILT_SHARE = 16;

  private final PagedMap scores;
  private final PagedMap order;

  Ranking(OpenCollection collection) {
    this.scores = collection.map();
    this.order = collection.second();
  }

  static Ranking open(Rows rows, ByteString key) {
    return new Ranking(rows.open(key, Kind.ZSET));
  }

  long size() {
    return scores.size();
  }

  Optional<Double> score(ByteString member) {
    return scores.get(Names.key(member)).map(Scores::decode);
  }

  Optional<Long> rank(ByteString member) {
    return scores.get(Names.key(member)).map(score -> order.rank(score.concat(member)));
  }

  /** The number of members with a lower score. */
  long countBelow(double score) {
    return order.rank(Scores.encode(score));
  }

  /** The number of smaller members, if the order of the scores does not contradict theirs. */
  long countBelow(ByteString member) {
    if (size() == 0) {
      return 0;
    }
    List<Scored> ends = order.at(new long[] {0, size() - 1}).stream().map(Ranking::scored).toList();
    if (ends.get(0).score() == ends.get(1).score()) {
      return order.rank(Scores.encode(ends.get(0).score()).concat(member));
    }
    long low = 0;
    long high = size();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (KeyOrder.compare(scored(order.at(middle)).member(), member) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  List<Scored> read(Span span, boolean isFromTop) {
    return span.read(order, isFromTop).stream().map(Ranking::scored).toList();
  }

  void put(ByteString member, double score) {
    ByteString encoded = Scores.encode(score);
    Optional<ByteString> old = scores.put(Names.key(member), encoded);
    if (!old.equals(Optional.of(encoded))) {
      old.ifPresent(replaced -> order.remove(replaced.concat(member)));
      order.put(encoded.concat(member), ByteString.EMPTY);
    }
  }

  void remove(ByteString member) {
    scores.remove(Names.key(member)).ifPresent(score -> order.remove(score.concat(member)));
  }

  /**
   * The second map drops whole subtrees. But the members lie all over the first, so this takes the
   * cheapest of three ways there.
   */
  void remove(Span span) {
    long kept = size() - span.length();
    if (span.length() == 0) {
      return;
    } else if (kept <= size() / REBUILT_SHARE
        && kept * scores.fullPages() <= REBUILT_PAGES_MAX * size()) {
      List<Scored> rest = new ArrayList<>(read(new Span(0, span.from()), /* isFromTop= */ false));
      rest.addAll(read(new Span(span.to(), size()), /* isFromTop= */ false));
      fill(rest);
    } else if (span.length() < kept
        && span.length() <= REMOVALS_PER_PAGE_MAX * (scores.fullPages() + 1)) {
      read(span, /* isFromTop= */ false).forEach(each -> scores.remove(Names.key(each.member())));
      order.removeRange(span.from(), span.to());
    } else {
      List<Element> ends = order.at(new long[] {span.from(), span.to() - 1});
      Scored first = scored(ends.get(0));
      Scored last = scored(ends.get(1));
      order.removeRange(span.from(), span.to());
      scores.removeIf(0, size(), each -> isBetween(each, first, last));
    }
  }

  private static boolean isBetween(Element ofScores, Scored first, Scored last) {
    Scored member = new Scored(Names.name(ofScores.key()), Scores.decode(ofScores.value()));
    return Scored.ORDER.compare(first, member) <= 0 && Scored.ORDER.compare(member, last) <= 0;
  }

  /** Replaces everything. No member may occur twice. */
  void fill(List<Scored> members) {
    List<Element> byName = new ArrayList<>(members.size());
    List<Element> byScore = new ArrayList<>(members.size());
    for (Scored each : members) {
      ByteString score = Scores.encode(each.score());
      byName.add(new Element(Names.key(each.member()), score));
      byScore.add(new Element(score.concat(each.member()), ByteString.EMPTY));
    }
    Contents.fill(scores, byName);
    Contents.fill(order, byScore);
  }

  private static Scored scored(Element ofOrder) {
    return new Scored(ofOrder.key().substring(Long.BYTES), Scores.decode(ofOrder.key()));
  }
}
