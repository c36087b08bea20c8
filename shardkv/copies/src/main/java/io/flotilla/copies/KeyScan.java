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
import java.util.function.Predicate;

/** Lists keys without their values, also while a restore has closed the cluster to readers. */
public record KeyScan(FlotillaClient client, CopySeams seams) {
  private static final int PAGE_ROWS = 1_000;

  /** Passes the keys in a range on, a page at a time. */
  public void forEachPage(Range keys, Consumer<List<KeyValue>> pages) {
    findsPage(
        keys.pageSize(PAGE_ROWS),
        page -> {
          pages.accept(page);
          return false;
        });
  }

  /** Whether a key in the range passes the test. */
  public boolean finds(Range keys, Predicate<KeyValue> test) {
    return findsPage(keys.pageSize(PAGE_ROWS), page -> page.stream().anyMatch(test));
  }

  /** Whether the cluster has any key. Those of locks do not count. */
  public boolean findsAny() {
    return findsPage(Range.all().pageSize(1), page -> !page.isEmpty());
  }

  private boolean findsPage(Range keys, Predicate<List<KeyValue>> test) {
    Optional<ByteString> token = Optional.of(ByteString.EMPTY);
    while (token.isPresent()) {
      ScanRequest next = keys.keysOnly().after(token.get()).request();
      ScanResponse page = seams.await(client.scan(next.toBuilder().setOfRestore(true).build()));
      if (test.test(page.getRowsList())) {
        return true;
      }
      token = ScanPage.of(page).next();
    }
    return false;
  }
}
