package io.flotilla.deploy.plan.preserve;

import com.google.common.collect.AbstractIterator;
import com.google.protobuf.ByteString;
import io.flotilla.client.Range;
import io.flotilla.client.View;
import io.flotilla.deploy.command.Await;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanResponse;
import java.util.Collections;
import java.util.Iterator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The user's keys below one prefix of a snapshot, in their order. It holds one page at a time. */
final class SnapshotRows extends AbstractIterator<Fingerprint> {
  private static final int PAGE_ROWS = 1_000;

  /** A short prefix also covers what drills write themselves. */
  private static final Pattern DRILL_KEY =
      Pattern.compile("drill-([0-9a-f]{16}/|runs/[0-9a-f]{16}$)");

  private final View view;
  private Range rest;
  private boolean hasMore = true;
  private Iterator<KeyValue> page = Collections.emptyIterator();

  SnapshotRows(View view, ByteString prefix) {
    this.view = view;
    this.rest = Range.prefix(prefix).pageSize(PAGE_ROWS);
  }

  @Override
  protected @Nullable Fingerprint computeNext() {
    while (page.hasNext() || hasMore) {
      if (page.hasNext()) {
        KeyValue row = page.next();
        rest = rest.after(row.getKey());
        if (!DRILL_KEY.matcher(row.getKey().toStringUtf8()).lookingAt()) {
          return Fingerprint.of(row, view);
        }
      } else {
        ScanResponse response = Await.end(view.scan(rest.request()));
        page = response.getRowsList().iterator();
        hasMore = response.getMore();
      }
    }
    return endOfData();
  }
}
