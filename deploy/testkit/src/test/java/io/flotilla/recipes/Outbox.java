package io.flotilla.recipes;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.blocking.Tx;
import java.util.List;
import java.util.Locale;
import java.util.function.ObjLongConsumer;

/** Messages that are stored with the change they announce, and then published in commit order. */
record Outbox(KeyValueStore store, String name) {
  /** Adds a message to the caller's transaction. */
  void add(Tx<String, String> tx, String message) {
    String counter = "{" + name + "}/last";
    long number = tx.get(counter).map(Long::parseLong).orElse(0L) + 1;
    tx.put(counter, Long.toString(number));
    tx.put(messages() + String.format(Locale.ROOT, "%019d", number), message);
  }

  /**
   * Publishes a page of messages with their numbers, and returns how many. A crash before the
   * delete repeats a message, so receivers skip the numbers that they have seen.
   */
  int relay(ObjLongConsumer<String> publish) {
    List<ScanPage.Row> rows = store.scan(Range.prefix(messages())).join().rows();
    for (ScanPage.Row row : rows) {
      long number = Long.parseLong(row.key().toStringUtf8().substring(messages().length()));
      publish.accept(row.value().value().toStringUtf8(), number);
      store.delete(row.key()).join();
    }
    return rows.size();
  }

  /** The tag keeps the messages in one shard, so a scan sees no gaps. */
  private String messages() {
    return "{" + name + "}/message/";
  }
}
