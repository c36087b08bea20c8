package io.flotilla.shardkv.redis.dump;

import static io.flotilla.shardkv.redis.dump.RdbReader.require;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.types.Scores;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/** Reads a value of Redis 6 or later, in any of the forms that its type can have. Pure. */
final class RdbValues {
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int HASH = 4;
  static final int ZSET = 5;
  private static final int SET_INTSET = 11;
  private static final int ZSET_ZIPLIST = 12;
  private static final int HASH_ZIPLIST = 13;
  private static final int LIST_OF_ZIPLISTS = 14;

  private static final int HASH_LISTPACK = 16;
  private static final int ZSET_LISTPACK = 17;
  private static final int LIST_OF_LISTPACKS = 18;

  private static final int SET_LISTPACK = 20;

  // A node of a list holds one large item, or a listpack.
  private static final int PLAIN_NODE = 1;
  private static final int PACKED_NODE = 2;

  /** What an item is charged beside its bytes, for its objects and for finding its place. */
  private static final int ITEM_BYTES = 32;

  private final RdbReader in;
  private final IntConsumer charge;
  private final List<ByteString> items = new ArrayList<>();

  RdbValues(ByteBuffer bytes, IntConsumer charge) {
    this.in = new RdbReader(bytes, charge);
    this.charge = charge;
  }

  Dumped read(int type) {
    if (type == STRING) {
      return new Dumped.Text(in.string());
    } else if (RdbStream.TYPES.contains(type)) {
      return new RdbStream().read(in, type, charge);
    }
    Kind kind = kindOf(type);
    switch (type) {
      case SET_INTSET -> PackedLists.intset(in.string(), this::add);
      case ZSET_ZIPLIST, HASH_ZIPLIST -> PackedLists.ziplist(in.string(), this::add);
      case SET_LISTPACK, ZSET_LISTPACK, HASH_LISTPACK ->
          PackedLists.listpack(in.string(), this::add);
      default -> {
        for (long left = in.length(); left > 0; left--) {
          readPart(type);
        }
      }
    }
    List<Element> elements = elements(kind, type);
    require(!elements.isEmpty());
    Set<ByteString> names = new TreeSet<>(KeyOrder.UNSIGNED);
    require(kind == Kind.LIST || elements.stream().allMatch(each -> names.add(each.key())));
    return new Dumped.Elements(kind, elements);
  }

  private static Kind kindOf(int type) {
    return switch (type) {
      case LIST, LIST_OF_ZIPLISTS, LIST_OF_LISTPACKS -> Kind.LIST;
      case SET, SET_INTSET, SET_LISTPACK -> Kind.SET;
      case HASH, HASH_ZIPLIST, HASH_LISTPACK -> Kind.HASH;
      case ZSET, ZSET_ZIPLIST, ZSET_LISTPACK -> Kind.ZSET;
      default ->
          throw CommandError.of(
              Refusal.OTHER,
              "the payload has the type "
                  + type
                  + ", but RESTORE takes only strings, lists, sets, sorted sets, streams, and hashes"
                  + " without TTLs of fields");
    };
  }

  private void readPart(int type) {
    if (type == LIST_OF_ZIPLISTS) {
      PackedLists.ziplist(in.string(), this::add);
    } else if (type == LIST_OF_LISTPACKS && isPacked(in.length())) {
      PackedLists.listpack(in.string(), this::add);
    } else {
      add(in.string());
      if (type == HASH) {
        add(in.string());
      } else if (type == ZSET) {
        add(score(in.binaryDouble()));
      }
    }
  }

  private static boolean isPacked(long node) {
    require(node == PLAIN_NODE || node == PACKED_NODE);
    return node == PACKED_NODE;
  }

  private void add(ByteString item) {
    charge.accept(ITEM_BYTES);
    items.add(item);
  }

  private List<Element> elements(Kind kind, int type) {
    if (kind == Kind.LIST) {
      return items.stream().map(value -> new Element(ByteString.EMPTY, value)).toList();
    } else if (kind == Kind.SET) {
      return items.stream().map(member -> new Element(member, ByteString.EMPTY)).toList();
    }
    require(items.size() % 2 == 0);
    boolean hasNumerals = kind == Kind.ZSET && type != ZSET;
    List<Element> elements = new ArrayList<>(items.size() / 2);
    for (int i = 0; i < items.size(); i += 2) {
      ByteString value = items.get(i + 1);
      elements.add(
          new Element(
              items.get(i), hasNumerals ? score(Scores.parse(value).orElse(Double.NaN)) : value));
    }
    return elements;
  }

  private static ByteString score(double score) {
    require(!Double.isNaN(score));
    return Scores.encode(score);
  }
}
