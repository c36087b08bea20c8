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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Checks the collections of a file before any record is imported. */
final class ImportedCollections {
  /** The line of each head that names pages, by the prefix of those. */
  private final Map<ByteString, Long> headLines = new LinkedHashMap<>();

  private final Set<ByteString> withPages = new HashSet<>();
  private boolean hasAny;

  void add(JsonLine.Change record, long line) {
    hasAny |= record.isCollection();
    PageKey.parse(record.key()).ifPresent(page -> withPages.add(page.prefix()));
    if (record.pagesId() != 0) {
      headLines.put(new PageKey(record.key(), record.pagesId(), 0).prefix(), line);
    }
  }

  /** Refuses a head without pages, as a scan prints it. */
  void requirePages() throws TextException {
    for (Map.Entry<ByteString, Long> head : headLines.entrySet()) {
      if (!withPages.contains(head.getKey())) {
        throw new TextException(
            head.getValue(),
            "the file lacks the pages of this collection, which only 'export' writes");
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
