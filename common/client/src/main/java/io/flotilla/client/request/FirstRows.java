package io.flotilla.client.request;

import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.v1.ScanRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Applies {@link Range#first} to any source of pages. Any thread. */
public final class FirstRows {
  /** Reads one page of a request. */
  public interface Source extends Function<ScanRequest, CompletableFuture<ScanPage>> {}

  private FirstRows() {}

  /** The next page of {@code range}, or all its first rows as the last page. */
  public static CompletableFuture<ScanPage> page(Range range, Source source) {
    return range.rowsMax().isEmpty()
        ? source.apply(range.request())
        : gather(range.request(), range.rowsMax().getAsInt(), source, new ArrayList<>());
  }

  /** Counts the first rows of {@code range}, or all of a range that has no such limit. */
  public static CompletableFuture<Long> count(
      Range range,
      Function<Range, CompletableFuture<ScanPage>> scan,
      Function<Range, CompletableFuture<Long>> countAll) {
    return range.rowsMax().isEmpty()
        ? countAll.apply(range)
        : scan.apply(range.keysOnly()).thenApply(page -> (long) page.rows().size());
  }

  /** A page of large rows ends early, so one may not be enough. */
  private static CompletableFuture<ScanPage> gather(
      ScanRequest request, int wanted, Source source, List<ScanPage.Row> rows) {
    return source
        .apply(request.toBuilder().setLimit(wanted - rows.size()).clearLimitBytes().build())
        .thenCompose(page -> {
          rows.addAll(page.rows());
          return page.next().isEmpty() || rows.size() >= wanted
              ? CompletableFuture.completedFuture(new ScanPage(rows, Optional.empty()))
              : gather(
                  request.toBuilder().setAfter(page.next().get()).build(), wanted, source, rows);
        });
  }
}
