package io.flotilla.bench.simulation.workload;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.Transaction;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.line.JsonLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes and reads collections as rows, without the Redis port. Their pages hold texts. */
public final class PagedRows {
  /** Ends the value of each head and page. */
  public static final ByteString END = copyFromUtf8("!");

  private PagedRows() {}

  /** The head of a collection, and then its pages. */
  public static List<JsonLine.Change> rows(ByteString key, long id, List<String> pages) {
    List<JsonLine.Change> rows = new ArrayList<>();
    rows.add(row(key, CollectionRows.head(id, copyFromUtf8("" + pages.size()))));
    for (String page : pages) {
      rows.add(row(new PageKey(key, id, rows.size()).bytes(), copyFromUtf8(page)));
    }
    return rows;
  }

  /** Writes a whole collection. Without pages, its id must be 0. */
  public static Transaction writing(ByteString key, long id, String... pages) {
    return Transaction.always()
        .then(rows(key, id, List.of(pages)).stream().map(LiveWriter::writeOf).toList());
  }

  private static JsonLine.Change row(ByteString key, ByteString value) {
    return new JsonLine.Change(key, Optional.of(value.concat(END)), 0, true);
  }
}
