package io.flotilla.peers;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionRouteTableOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.util.Constants;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A RheaKV cluster, called through its batching client. Reads are linearizable. */
public final class RheaCalls implements Closeable {
  private final RheaKVStore store = new DefaultRheaKVStore();

  public RheaCalls(String servers) {
    RegionRouteTableOptions region = new RegionRouteTableOptions();
    region.setRegionId(Constants.DEFAULT_REGION_ID);
    region.setInitialServerList(servers);
    RheaKVStoreOptions options = options(servers);
    options.getPlacementDriverOptions().setRegionRouteTableOptionsList(List.of(region));
    if (!store.init(options)) {
      throw new IllegalStateException("the RheaKV client did not start");
    }
  }

  /** The options of a cluster without a placement driver. */
  static RheaKVStoreOptions options(String servers) {
    PlacementDriverOptions placement = new PlacementDriverOptions();
    placement.setFake(true);
    RheaKVStoreOptions options = new RheaKVStoreOptions();
    options.setInitialServerList(servers);
    options.setPlacementDriverOptions(placement);
    return options;
  }

  public CompletableFuture<Optional<byte[]>> get(byte[] key) {
    return store.get(key, true).thenApply(Optional::ofNullable);
  }

  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return store
        .put(key, value)
        .thenAccept(isStored -> {
          if (!isStored) {
            throw new IllegalStateException("RheaKV refused a put");
          }
        });
  }

  /** Reads all rows of a prefix that ends in a digit, and answers their number. */
  public CompletableFuture<Integer> scan(byte[] prefix) {
    byte[] behind = prefix.clone();
    behind[behind.length - 1]++;
    return store.scan(prefix, behind, true).thenApply(List::size);
  }

  @Override
  public void close() {
    store.shutdown();
  }
}
