package io.flotilla.shardkv.redis.dump;

import static io.flotilla.shardkv.redis.dump.RdbReader.require;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.types.EntryId;
import io.flotilla.shardkv.redis.types.OpenStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.IntConsumer;

/**
 * Reads a stream without consumer groups. Its entries lie in nodes, each of which is an id and a
 * listpack. Pure.
 */
final class RdbStream {
  /** Those of Redis 6, 7.0, 7.2, 8.6 and 8.8. */
  static final List<Integer> TYPES = List.of(15, 19, 21, 26, 27);

  private static final int FIRST_WITH_STATISTICS = 19;
  private static final int FIRST_WITH_PRODUCERS = 26;

  // The flags of an entry.
  private static final int DELETED = 1;
  private static final int SAME_FIELDS = 2;

  /** The first id, the greatest deleted id, and the number of all entries that were ever added. */
  private static final int STATISTICS = 5;

  /** What an item of a listpack is charged beside its bytes. */
  private static final int ITEM_BYTES = 16;

  private final List<OpenStream.Entry> entries = new ArrayList<>();
  private final Queue<ByteString> items = new ArrayDeque<>();
  private EntryId highest = EntryId.MIN;

  Dumped read(RdbReader in, int type, IntConsumer charge) {
    for (long nodes = in.length(); nodes > 0; nodes--) {
      ByteString base = in.string();
      require(base.size() == EntryId.MIN.key().size());
      PackedLists.listpack(
          in.string(),
          item -> {
            charge.accept(ITEM_BYTES);
            items.add(item);
          });
      readNode(EntryId.of(base));
    }
    require(in.length() == entries.size());
    EntryId lastId = new EntryId(in.number(), in.number());
    require(!highest.isAfter(lastId));
    skip(in, type >= FIRST_WITH_STATISTICS ? STATISTICS : 0);
    requireNone(in, "consumer groups");
    if (type >= FIRST_WITH_PRODUCERS) {
      // The producers stand between two of their settings and two counts.
      skip(in, 2);
      requireNone(in, "idempotent producers");
      skip(in, 2);
    }
    return new Dumped.Entries(entries, lastId);
  }

  private static void skip(RdbReader in, int numbers) {
    for (int i = 0; i < numbers; i++) {
      in.number();
    }
  }

  private static void requireNone(RdbReader in, String parts) {
    if (in.length() > 0) {
      throw CommandError.of(Refusal.OTHER, "the stream has " + parts + ", which Flotilla lacks");
    }
  }

  /** A node begins with its numbers of live and deleted entries, and the usual fields. */
  private void readNode(EntryId base) {
    long count = number() + number();
    List<ByteString> fields = new ArrayList<>();
    for (long left = number(); left > 0; left--) {
      fields.add(item());
    }
    require(number() == 0);
    for (; count > 0; count--) {
      readEntry(base, fields);
    }
    require(items.isEmpty());
  }

  private void readEntry(EntryId base, List<ByteString> usualFields) {
    long flags = number();
    EntryId id = new EntryId(base.millis() + number(), base.sequence() + number());
    boolean isUsual = (flags & SAME_FIELDS) != 0;
    long fields = isUsual ? usualFields.size() : number();
    List<ByteString> words = new ArrayList<>();
    for (int i = 0; i < fields; i++) {
      words.add(isUsual ? usualFields.get(i) : item());
      words.add(item());
    }
    // The last item counts those before it, for readers that go backwards.
    require(fields > 0 && number() > 0);
    if ((flags & DELETED) == 0) {
      require(id.isAfter(highest));
      highest = id;
      entries.add(new OpenStream.Entry(id, words));
    }
  }

  private long number() {
    return DecimalValue.parse(item()).orElseThrow(RdbReader::malformed);
  }

  private ByteString item() {
    require(!items.isEmpty());
    return items.remove();
  }
}
