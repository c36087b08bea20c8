package io.flotilla.deploy.data.imports.redis;

import static io.flotilla.deploy.data.imports.redis.SourceLink.command;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.text.Printable;
import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.data.imports.redis.KeyReader.ValueType;
import io.flotilla.deploy.data.imports.redis.SourceKey.End;
import io.flotilla.deploy.data.imports.redis.SourceServer.Database;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.commands.Keys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Protocol.Command;

/**
 * Reads all keys of a database once. The keys of a page of the scan share pipelines, for their
 * types, their sizes and expiry times, their first parts, and the TTLs of their fields. One thread.
 */
final class DatabaseReader {
  private static final int SCANNED_KEYS = 1_000;
  private static final int BATCH_BYTES = 8 << 20;

  /** Before Redis 7, a deadline is the sum of a time and a TTL that is read a little later. */
  private static final long SUM_ERROR_MILLIS = 1_000;

  private static final long NO_DEADLINE = -1;
  private static final long NO_KEY = -2;

  private final Database database;
  private final SourceLink link;
  private final Exclusions exclusions;

  private final Runnable onPart;
  private final Consumer<List<SourceKey>> onBatch;
  private final List<SourceKey> batch = new ArrayList<>();
  private long batchBytes;

  DatabaseReader(
      Database database,
      Exclusions exclusions,
      Runnable onPart,
      Consumer<List<SourceKey>> onBatch) {
    this.database = database;
    this.link = new SourceLink(database.source(), database.number());
    this.exclusions = exclusions;

    this.onPart = onPart;
    this.onBatch = onBatch;
  }

  /** Returns how many names the scan has returned. */
  long run() {
    long scanned = 0;
    try (link) {
      String cursor = "0";
      do {
        SourceReply page = link.require(Command.SCAN, cursor, "COUNT", SCANNED_KEYS);
        cursor = page.item(0).text();
        List<ByteString> names = new ArrayList<>(page.item(1).words());
        scanned += names.size();
        names.removeIf(name -> exclusions.takes(database.number(), name));
        Queue<KeyReader> unread = describe(typesOf(names));
        while (!unread.isEmpty()) {
          readSome(unread);
        }
        flush();
      } while (!cursor.equals("0"));
    }
    return scanned;
  }

  private Map<ByteString, ValueType> typesOf(List<ByteString> names) {
    Iterator<SourceReply> replies =
        link.ask(names.stream().map(name -> command(Command.TYPE, name)).toList()).iterator();
    Map<ByteString, ValueType> types = new LinkedHashMap<>();
    for (ByteString name : names) {
      try {
        ValueType type = ValueType.of(replies.next().text());
        requirePlace(name);
        types.put(name, type);
      } catch (UnfitKey unfit) {
        leave(name, unfit);
      }
    }
    return types;
  }

  private void requirePlace(ByteString name) {
    if (!Databases.exists(database.number())) {
      throw new UnfitKey("Flotilla has only the databases 0 to " + (Databases.COUNT - 1));
    } else if (!Keys.isValid(keyOf(name))) {
      throw new UnfitKey(
          "its name is empty, reserved, or longer than " + KeyLimits.KEY_BYTES_MAX + " bytes");
    } else if (database.number() == 0
        && IntStream.range(1, Databases.COUNT)
            .mapToObj(Databases::prefix)
            .anyMatch(name::startsWith)) {
      throw new UnfitKey("it is in database 0, but has the prefix of another database");
    }
  }

  private ByteString keyOf(ByteString name) {
    return Databases.anyPrefix(database.number()).concat(name);
  }

  private Queue<KeyReader> describe(Map<ByteString, ValueType> types) {
    List<CommandArguments> pipeline = new ArrayList<>();
    types.forEach((name, type) -> {
      pipeline.add(type.size(name));
      pipeline.add(command(Command.MEMORY, "USAGE", name));
      pipeline.add(command(Command.PEXPIRETIME, name));
      pipeline.add(command(Command.PTTL, name));
    });
    LongSupplier clock = database.clock();
    long sentMillis = clock.getAsLong();
    Iterator<SourceReply> replies = link.ask(pipeline).iterator();
    Queue<KeyReader> readers = new ArrayDeque<>();
    types.forEach((name, type) -> {
      SourceReply size = replies.next();
      SourceReply memory = replies.next();
      try {
        endOf(replies.next(), replies.next(), sentMillis, clock)
            .ifPresent(end -> readers.add(new KeyReader(name, type, size, memory, end)));
      } catch (UnfitKey unfit) {
        leave(name, unfit);
      }
    });
    return readers;
  }

  /** The result is empty if the key is gone. */
  private static Optional<End> endOf(
      SourceReply deadline, SourceReply ttl, long sentMillis, LongSupplier clock) {
    boolean isExact = deadline.error().isEmpty();
    long millis = (isExact ? deadline : ttl).number();
    if (millis == NO_KEY) {
      return Optional.empty();
    } else if (millis == NO_DEADLINE) {
      return Optional.of(End.NEVER);
    }
    long atMillis =
        Math.min(
            isExact ? millis : LongMath.saturatedAdd(sentMillis, millis),
            ExpiryLimits.TIME_MILLIS_MAX);
    return Optional.of(new End(atMillis, isExact ? 0 : SUM_ERROR_MILLIS, clock));
  }

  private void readSome(Queue<KeyReader> unread) {
    List<KeyReader> some = new ArrayList<>();
    long bytes = 0;
    while (bytes < BATCH_BYTES && !unread.isEmpty()) {
      bytes += unread.element().bytes;
      some.add(unread.remove());
    }
    List<SourceReply> firstParts = link.ask(some.stream().map(KeyReader::nextPart).toList());
    List<List<CommandArguments>> questions =
        IntStream.range(0, some.size())
            .mapToObj(i -> database.fieldTtls().questions(some.get(i), firstParts.get(i)))
            .toList();
    List<SourceReply> ttls = link.ask(questions.stream().flatMap(List::stream).toList());
    int from = 0;
    for (int i = 0; i < some.size(); i++) {
      int to = from + questions.get(i).size();
      read(some.get(i), firstParts.get(i), ttls.subList(from, to));
      from = to;
    }
  }

  private void read(KeyReader reader, SourceReply firstPart, List<SourceReply> firstTtls) {
    FieldTtls fieldTtls = database.fieldTtls();
    try {
      fieldTtls.requireNone(firstTtls);
      BuiltValue value = new BuiltValue();
      SourceReply part = firstPart;
      while (reader.add(part, value)) {
        onPart.run();
        part = link.ask(reader.nextPart());
        fieldTtls.requireNone(link.ask(fieldTtls.questions(reader, part)));
      }
      add(new SourceKey(keyOf(reader.name), Optional.of(value), reader.end, reader.loss()));
    } catch (UnfitKey unfit) {
      leave(reader.name, unfit);
    }
  }

  /** A key that has expired since the scan can fail at any step, and is no loss. */
  private void leave(ByteString name, UnfitKey unfit) {
    if (link.ask(command(Command.EXISTS, name)).as(Long.class).orElse(1L) > 0) {
      add(
          new SourceKey(
              keyOf(name),
              Optional.empty(),
              End.NEVER,
              Optional.of(Printable.of(Reasons.of(unfit)))));
    }
  }

  private void add(SourceKey key) {
    batch.add(key);
    batchBytes += key.bytes();
    if (batchBytes >= BATCH_BYTES) {
      flush();
    }
  }

  private void flush() {
    onBatch.accept(List.copyOf(batch));
    batch.clear();
    batchBytes = 0;
  }
}
