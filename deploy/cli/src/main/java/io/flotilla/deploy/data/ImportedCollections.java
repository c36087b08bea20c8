package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.TextException;
import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.CollectionLevel;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.shardkv.redis.pages.Head;
import io.flotilla.shardkv.redis.pages.LooseList;
import io.flotilla.shardkv.redis.pages.Page;
import io.flotilla.shardkv.redis.pages.PageFault;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Checks the collections of a file before any record is imported. */
final class ImportedCollections {
  /** The last line of a key, if that names pages. */
  private record Named(PageKey claim, long leafBytes, long line) {}

  private final Map<ByteString, Named> heads = new LinkedHashMap<>();
  private final Map<PageKey, Long> leafBytes = new HashMap<>();
  private boolean hasAny;

  void add(JsonLine.Change record, long line) throws TextException {
    hasAny |= record.isCollection();
    heads.remove(record.key());
    ByteString value = record.value().orElse(ByteString.EMPTY);
    PageKey.parse(record.key())
        .filter(page -> LooseList.isPage(page.number()))
        .ifPresent(page -> leafBytes.merge(page.claim(), Page.leafBytesOf(value), Long::sum));
    if (record.pagesId() != 0 && record.isAlive(Instant.now())) {
      PageKey claim = new PageKey(record.key(), record.pagesId(), 0);
      try {
        heads.put(record.key(), new Named(claim, Head.decode(value).pagedBytes(), line));
      } catch (PageFault damaged) {
        throw new TextException(line, "the value is not that of a collection");
      }
    }
  }

  /** Refuses a head that a scan has printed, or that is in one piece of a split export. */
  void requirePages() throws TextException {
    for (Named head : heads.values()) {
      if (leafBytes.getOrDefault(head.claim(), 0L) < head.leafBytes()) {
        throw new TextException(
            head.line(),
            "the file lacks pages of this collection; it needs all lines that 'export' or the mirror has written");
      }
    }
  }

  void requireLevel(FlotillaClient client) {
    if (hasAny && Await.end(CollectionLevel.isTooLow(client))) {
      throw CommandFailure.of(
          Exit.NO, "nothing was imported: the cluster %s", CollectionLevel.TOO_LOW);
    }
  }
}
