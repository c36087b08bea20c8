package io.flotilla.shardkv.redis.types;

import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.rows.OpenCollection;
import java.util.Comparator;
import java.util.List;

/**
 * Reads and writes a collection as a whole. The key of each element is the plain name of a field or
 * member, and empty in a list. The value is empty in a set, and {@linkplain Scores#encode encoded}
 * in a sorted set. Pure.
 */
public final class Contents {
  /** The work for putting one element into order. */
  static final int SORT_WORK = 100;

  private Contents() {}

  public static List<Element> read(OpenCollection collection, Kind kind) {
    List<Element> stored = collection.map().range(0, collection.map().size());
    return kind == Kind.LIST
        ? stored
        : stored.stream().map(each -> new Element(Names.name(each.key()), each.value())).toList();
  }

  /** Replaces everything. No name may occur twice. */
  public static void write(OpenCollection collection, Kind kind, List<Element> elements) {
    if (kind == Kind.LIST) {
      collection.map().fill(elements);
    } else if (kind == Kind.ZSET) {
      new Ranking(collection)
          .fill(
              elements.stream()
                  .map(each -> new Scored(each.key(), Scores.decode(each.value())))
                  .toList());
    } else {
      fill(
          collection.map(),
          elements.stream().map(each -> new Element(Names.key(each.key()), each.value())).toList());
    }
  }

  /** Replaces everything in a map with elements that have its keys, in any order. */
  static void fill(PagedMap map, List<Element> elements) {
    map.fill(
        elements.stream().sorted(Comparator.comparing(Element::key, KeyOrder.UNSIGNED)).toList());
  }
}
