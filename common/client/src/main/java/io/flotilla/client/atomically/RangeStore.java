package io.flotilla.client.atomically;

import io.flotilla.v1.RangesRequest;
import io.flotilla.v1.RangesResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The calls by which a function's ranges without a tag are checked. They pass by an application's
 * wrapper, because they name keys as they are stored. Any thread.
 */
public interface RangeStore {
  /** Checks a read in all shards, or takes a step of a priority. */
  CompletableFuture<RangesResponse> ask(RangesRequest request);

  /** Reads a page again. */
  CompletableFuture<ScanResponse> scan(ScanRequest request);
}
