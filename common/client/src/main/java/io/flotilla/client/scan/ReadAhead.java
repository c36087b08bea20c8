package io.flotilla.client.scan;

import io.flotilla.base.rpc.AdaptiveBatchSize;
import io.flotilla.v1.ScanRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rows of a view that were fetched for one page and belong to the next. A view never changes,
 * so they need not cross the link again. Owned by the loop.
 */
public final class ReadAhead {
  /** So many ranges of one view can be read side by side. */
  private static final int RANGES_MAX = 4;

  final AdaptiveBatchSize portion = AdaptiveBatchSize.growingTo(ScanRows.BYTES_MAX);

  private final Map<ScanRequest, List<OwnerRows>> byNextPage = new LinkedHashMap<>();

  Optional<List<OwnerRows>> take(ScanRequest page) {
    return Optional.ofNullable(byNextPage.remove(withoutLimits(page)));
  }

  void keep(ScanRequest nextPage, List<OwnerRows> owners) {
    byNextPage.put(withoutLimits(nextPage), owners);
    if (byNextPage.size() > RANGES_MAX) {
      byNextPage.remove(byNextPage.keySet().iterator().next());
    }
  }

  private static ScanRequest withoutLimits(ScanRequest page) {
    return page.toBuilder().clearLimit().clearLimitBytes().build();
  }
}
