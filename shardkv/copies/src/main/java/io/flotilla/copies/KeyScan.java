package io.flotilla.copies;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Lists keys without their values, also while a restore has closed the cluster to readers. */
public record KeyScan(FlotillaClient client, CopySeams seams) {
  private static final int PAGE_ROWS = 1_000;

  /** Passes the keys in a range on, a page at a time. */
  public void forEachPage(Range keys, Consumer<List<KeyValue>> pages) {
    search(
        keys.pageSize(PAGE_ROWS),
        page -> {
          pages.accept(page);
          return Optional.empty();
        });
  }

  /** The first key in the range that passes the test. */
  public Optional<KeyValue> first(Range keys, Predicate<KeyValue> test) {
    return search(keys.pageSize(PAGE_ROWS), page -> page.stream().filter(test).findFirst());
  }

  /** Whether the cluster has any key. Those of locks do not count. */
  public boolean findsAny() {
    return search(Range.all().pageSize(1), page -> page.stream().findFirst()).isPresent();
  }

  private Optional<KeyValue> search(
      Range keys, Function<List<KeyValue>, Optional<KeyValue>> inPage) {
    Optional<KeyValue> found = Optional.empty();
    Optional<ByteString> token = Optional.of(ByteString.EMPTY);
    while (found.isEmpty() && token.isPresent()) {
      ScanRequest next = keys.keysOnly().after(token.get()).request();
      ScanResponse page = seams.await(client.scan(next.toBuilder().setOfRestore(true).build()));
      found = inPage.apply(page.getRowsList());
      token = ScanPage.of(page).next();
    }
    return found;
  }
}
