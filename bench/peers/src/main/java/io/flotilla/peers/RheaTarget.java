package io.flotilla.peers;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionRouteTableOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.util.Constants;
import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Target;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A RheaKV cluster, called through its batching client. Reads are linearizable. */
final class RheaTarget implements Target {
  private final RheaKVStore store = new DefaultRheaKVStore();

  RheaTarget(String servers) {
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

  @Override
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return store
        .get(key.toByteArray(), true)
        .thenApply(value -> Optional.ofNullable(value).map(ByteString::copyFrom));
  }

  @Override
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    return store
        .put(key.toByteArray(), value.toByteArray())
        .thenAccept(
            isStored -> {
              if (!isStored) {
                throw new IllegalStateException("RheaKV refused a put");
              }
            });
  }
}
