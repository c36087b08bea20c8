package io.flotilla.deploy.data.imports;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.KeyText;
import io.flotilla.base.text.TextException;
import io.flotilla.copies.collections.PageWalk;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.shardkv.redis.pages.Head;
import io.flotilla.shardkv.redis.pages.PageFault;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Checks the collections of a file before any record is imported. */
final class ImportedCollections {
  /** The last line of each key, if that names pages. */
  private final Map<ByteString, Long> heads = new LinkedHashMap<>();

  /** The keys that have had a page since their last line. */
  private final Set<ByteString> paged = new LinkedHashSet<>();

  private final PageWalk walk = PageWalk.ofChanges();

  /** Takes an expired record as a delete, so that its pages need not be there. */
  void add(JsonLine.Change record, long line) throws TextException {

    heads.remove(record.key());
    walk.write(record);
    if (!PageKey.is(record.key())) {
      paged.remove(record.key());
    } else if (record.value().isPresent()) {
      paged.add(PageKey.ownerOf(record.key()));
    }
    if (record.pagesId() != 0) {
      try {
        Head.decode(record.value().orElseThrow());
        heads.put(record.key(), line);
      } catch (PageFault damaged) {
        throw new TextException(line, "the value is not that of a collection");
      }
    }
  }

  /** Refuses a head that a scan has printed, or that is in one piece of a split export. */
  void requirePages() throws TextException {
    for (ByteString key : walk.broken()) {
      Long line = heads.get(key);
      if (line != null) {
        throw new TextException(
            line,
            "the file lacks pages of this collection, "
                + KeyText.quoted(key)
                + "; give all lines that 'export' or the mirror has written, or remove this one");
      }
    }
  }

  /** The heads come last in an export, so a file that was cut off loses them first. */
  void nameMissingHeads(Consumer<String> warn) {
    for (ByteString key : Sets.difference(paged, heads.keySet())) {
      warn.accept(
          "the collection "
              + KeyText.quoted(key)
              + " is left out, because the file has only its pages; the file may be cut off");
    }
  }
}
