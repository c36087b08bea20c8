package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PageFault;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.rows.OpenCollection;
import io.flotilla.shardkv.redis.rows.Rows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A stream while one command uses it. Its map leads from ids to fields and values, and its two
 * numbers are the last id that was added, which outlives its entry. Pure.
 */
public final class OpenStream {
  /** The work for the objects of a field or a value, which may have no bytes. */
  private static final int WORD_WORK = 32;

  /** An entry, whose words are its fields and values in turns. */
  public record Entry(EntryId id, List<ByteString> words) {
    Reply reply() {
      return Reply.array(Reply.of(id.text()), Replies.array(words, Reply::of));
    }
  }

  final PagedMap map;
  private final OpenCollection collection;
  private final Rows rows;

  public OpenStream(OpenCollection collection, Rows rows) {
    this.map = collection.map();
    this.collection = collection;
    this.rows = rows;
  }

  static OpenStream at(ByteString key, Rows rows) {
    return new OpenStream(rows.open(key, Kind.STREAM), rows);
  }

  boolean exists() {
    return collection.exists();
  }

  EntryId lastId() {
    return new EntryId(collection.number(0), collection.number(1));
  }

  /** Adds an entry whose id is after the last. */
  void add(Entry entry) {
    map.put(entry.id.key(), encode(entry.words));
    setLastId(entry.id);
  }

  /** Replaces everything with entries whose ids ascend. */
  public void fill(List<Entry> entries, EntryId lastId) {
    map.fill(entries.stream().map(each -> new Element(each.id.key(), encode(each.words))).toList());
    setLastId(lastId);
  }

  private void setLastId(EntryId id) {
    collection.setNumber(0, id.millis());
    collection.setNumber(1, id.sequence());
  }

  /** The number of entries before an id. */
  long before(EntryId id) {
    return id.equals(EntryId.MIN) ? 0 : map.rank(id.key());
  }

  /** The number of entries up to and with an id. A reader at the end needs no page. */
  long upTo(EntryId id) {
    return lastId().isAfter(id) ? before(id.next()) : map.size();
  }

  /** The entries of those ranks that exist. */
  List<Entry> range(long from, long to) {
    return map.range(from, to).stream()
        .map(element -> new Entry(EntryId.of(element.key()), decode(element.value())))
        .toList();
  }

  private ByteString encode(List<ByteString> words) {
    long size = words.stream().mapToLong(CodedOutputStream::computeBytesSizeNoTag).sum();
    // The entries of a RESTORE share their fields, so they can be far larger than its payload.
    rows.charge((long) WORD_WORK * words.size() + size);
    byte[] bytes = new byte[(int) size];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (ByteString word : words) {
        out.writeBytesNoTag(word);
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return ByteString.copyFrom(bytes);
  }

  private List<ByteString> decode(ByteString value) {
    List<ByteString> words = new ArrayList<>();
    CodedInputStream in = value.newCodedInput();
    try {
      do {
        rows.charge(2L * WORD_WORK);
        words.add(in.readBytes());
        words.add(in.readBytes());
      } while (!in.isAtEnd());
    } catch (IOException malformed) {
      throw PageFault.damaged();
    }
    return words;
  }
}
