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

  void remove(Span span) {
    if (span.length() == size()) {
      scores.removeRange(0, size());
    } else {
      read(span, /* isFromTop= */ false).forEach(each -> scores.remove(Names.key(each.member())));
    }
    order.removeRange(span.from(), span.to());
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
