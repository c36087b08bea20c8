package io.flotilla.deploy.data.imports.redis;

import static io.flotilla.deploy.data.imports.redis.SourceLink.command;

import com.google.common.base.Enums;
import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Protocol.Command;

/** Reads one key in parts, so that no command holds up the source. */
final class KeyReader {
  private static final int PART_ELEMENTS_MAX = 1_000;
  private static final int PART_BYTES = 1 << 20;

  /** The port refuses a string of this size, so the rest of a longer one need not be read. */
  private static final int STRING_BYTES_MAX = 16 << 20;

  /** The size of an element if the source does not tell its memory. */
  private static final int GUESSED_BYTES = 4 << 10;

  private static final String NO_ID = "0-0";

  /** The types that can come, as TYPE names them. */
  enum ValueType {
    STRING,
    HASH,
    SET,
    ZSET,
    LIST,
    STREAM;

    static ValueType of(String name) {
      return Enums.getIfPresent(ValueType.class, name.toUpperCase(Locale.ROOT))
          .toJavaUtil()
          .orElseThrow(() -> new UnfitKey("Flotilla does not support the type " + name));
    }

    CommandArguments size(ByteString name) {
      return switch (this) {
        case STRING -> command(Command.STRLEN, name);
        case HASH -> command(Command.HLEN, name);
        case SET -> command(Command.SCARD, name);
        case ZSET -> command(Command.ZCARD, name);
        case LIST -> command(Command.LLEN, name);
        case STREAM -> command(Command.XINFO, "STREAM", name);
      };
    }
  }

  final ByteString name;
  final ValueType type;
  final SourceKey.End end;

  /** An estimate of the whole value. */
  final long bytes;

  private final long length;
  private final long partElements;
  private final String lastId;
  private final boolean hasGroups;

  /** That of a scan, the next index of a list, or the id of the last entry that was read. */
  private String cursor;

  /** Takes the replies to {@link ValueType#size} and to MEMORY USAGE. */
  KeyReader(
      ByteString name, ValueType type, SourceReply size, SourceReply memory, SourceKey.End end) {
    boolean isStream = type == ValueType.STREAM;
    this.name = name;
    this.type = type;
    this.end = end;
    this.length = (isStream ? size.field("length") : size).number();
    this.lastId = isStream ? size.field("last-generated-id").text() : NO_ID;
    this.hasGroups = isStream && size.field("groups").number() > 0;
    this.cursor = isStream ? NO_ID : "0";
    this.bytes =
        type == ValueType.STRING ? length : memory.as(Long.class).orElse(length * GUESSED_BYTES);
    this.partElements =
        Longs.constrainToRange(length * PART_BYTES / (bytes + 1), 1, PART_ELEMENTS_MAX);
  }

  Optional<String> loss() {
    return hasGroups
        ? Optional.of("Flotilla has no consumer groups, so only the entries are copied")
        : Optional.empty();
  }

  CommandArguments nextPart() {
    return switch (type) {
      case STRING -> command(Command.GETRANGE, name, 0, STRING_BYTES_MAX);
      case HASH -> command(Command.HSCAN, name, cursor, "COUNT", partElements);
      case SET -> command(Command.SSCAN, name, cursor, "COUNT", partElements);
      case ZSET -> command(Command.ZSCAN, name, cursor, "COUNT", partElements);
      case LIST -> command(Command.LRANGE, name, cursor, Long.parseLong(cursor) + partElements - 1);
      // Before Redis 6.2, a range cannot leave out its first id.
      case STREAM -> command(Command.XRANGE, name, cursor, "+", "COUNT", partElements + 1);
    };
  }

  /** Adds the reply to {@link #nextPart} to the value, and returns whether more parts follow. */
  boolean add(SourceReply part, BuiltValue value) {
    boolean hasMore =
        switch (type) {
          case STRING -> {
            value.run("set", List.of(part.bytes()));
            yield false;
          }
          case HASH -> addScanned("hset", part, value);
          case SET -> addScanned("sadd", part, value);
          case ZSET -> addScanned("zadd", part, value);
          case LIST -> addItems(part.words(), value);
          case STREAM -> addEntries(part.items(), value);
        };
    long found = type == ValueType.STRING ? part.bytes().size() : value.elements();
    // A key that ends between two parts must not come in half.
    if (hasMore ? found > length : found != length) {
      throw new UnfitKey("it changed while it was read");
    }
    value.requireRoom(hasMore ? (double) length / Math.max(1, found) : 1);
    return hasMore;
  }

  private boolean addScanned(String command, SourceReply part, BuiltValue value) {
    List<ByteString> words = part.item(1).words();
    if (!words.isEmpty()) {
      // ZADD takes each score before its member.
      value.run(command, type == ValueType.ZSET ? Lists.reverse(words) : words);
    }
    cursor = part.item(0).text();
    return !cursor.equals("0");
  }

  private boolean addItems(List<ByteString> items, BuiltValue value) {
    if (items.isEmpty()) {
      return false;
    }
    value.run("rpush", items);
    cursor = Long.toString(value.elements());
    return value.elements() < length;
  }

  private boolean addEntries(List<SourceReply> entries, BuiltValue value) {
    for (SourceReply entry : entries) {
      if (!entry.item(0).text().equals(cursor)) {
        cursor = entry.item(0).text();
        value.run(
            "xadd",
            Stream.concat(Stream.of(entry.item(0).bytes()), entry.item(1).words().stream())
                .toList());
      }
    }
    if (entries.size() > partElements) {
      return true;
    } else if (lastId.equals(NO_ID)) {
      value.createStream();
    } else if (!cursor.equals(lastId) && value.elements() == length) {
      // The last entry was deleted, but later ids must still be above its own.
      ByteString id = ByteString.copyFromUtf8(lastId);
      value.run("xadd", List.of(id, ByteString.EMPTY, ByteString.EMPTY));
      value.run("xdel", List.of(id));
    }
    return false;
  }
}
