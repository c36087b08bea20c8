package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Head;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PageFault;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.OpenCollection.Unsaved;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** The collections that the running command of some {@link Rows} has opened. Pure. */
final class OpenCollections {
  private final Rows rows;
  private final PageUse pages;
  private final Map<ByteString, OpenCollection> open = new LinkedHashMap<>();

  OpenCollections(Rows rows, PageUse pages) {
    this.rows = rows;
    this.pages = pages;
  }

  Reply run(BiFunction<Request, Rows, Reply> function, Request request) {
    pages.beginCommand();
    try {
      Reply reply = function.apply(request, rows);
      open.values().stream().filter(OpenCollection::isChanged).forEach(this::requireWritable);
      open.forEach(this::save);
      return reply;
    } catch (CommandError error) {
      throw error;
    } catch (RuntimeException fault) {
      if (rows.lacksPages()) {
        // The run is dropped, but its next commands can still show which pages they need.
        return Reply.NIL;
      } else if (fault instanceof PageFault ofPages) {
        throw CommandError.of(ofPages.refusal(), String.valueOf(fault.getMessage()));
      } else if (open.isEmpty()) {
        throw fault;
      }
      // Whoever may write a key can give it elements that no command would have made.
      throw CommandError.of(Refusal.DAMAGE, PageFault.damaged().getMessage() + " (" + fault + ")");
    } finally {
      open.clear();
    }
  }

  private void requireWritable(OpenCollection collection) {
    if (rows.known().level < FeatureLevel.SIXTH) {
      throw CommandError.of(
          Refusal.OTHER, "collections need feature level 6; " + FeatureLevel.ADVICE);
    }
    // Only elements with very long common prefixes make a head that large.
    collection.entry().ifPresent(entry -> Rows.checkLength(entry.bytes()));
  }

  private void save(ByteString key, OpenCollection collection) {
    if (collection.isChanged()) {
      collection.entry().ifPresentOrElse(entry -> rows.put(key, entry), () -> rows.remove(key));
    }
  }

  OpenCollection open(ByteString key, Kind kind) {
    OpenCollection collection = open.computeIfAbsent(key, any -> read(key, kind));
    if (collection.kind() != kind) {
      throw CommandError.wrongType();
    }
    return collection;
  }

  private OpenCollection read(ByteString key, Kind kind) {
    // The stand-in for a row that was not read is a string, at which a script would end.
    Optional<Rows.Entry> entry =
        rows.get(key).filter(any -> rows.isStored(key) || rows.isWritten(key));
    if (entry.isEmpty()) {
      return empty(key, kind, Deadline.NEVER);
    } else if (!entry.get().isCollection()) {
      throw CommandError.wrongType();
    }
    return new OpenCollection(entry.get().collection(key), entry.get().deadline(), true, pages);
  }

  OpenCollection create(ByteString key, Kind kind, Deadline deadline) {
    OpenCollection fresh = empty(key, kind, deadline);
    fresh.replaceKey();
    open.put(key, fresh);
    return fresh;
  }

  private OpenCollection empty(ByteString key, Kind kind, Deadline deadline) {
    return new OpenCollection(new Unsaved(key, Head.empty(kind)), deadline, false, pages);
  }

  /** The keys of pages contain that of their head, so a copy reads and writes them all. */
  Rows.Entry copyOf(ByteString key) {
    OpenCollection source = open(key, rows.kind(key).orElseThrow());
    long bytes = source.map().bytes() + source.second().bytes();
    long bytesMax = rows.known().workLimit.copiedBytes();
    if (bytes > bytesMax) {
      throw CommandError.of(
          Refusal.BYTES, "RENAME and COPY take a collection of at most " + bytesMax + " bytes");
    }
    rows.charge(bytes);
    source.map().requireRead(0, source.map().size());
    source.second().requireRead(0, source.second().size());
    return source.entry().orElseThrow();
  }
}
