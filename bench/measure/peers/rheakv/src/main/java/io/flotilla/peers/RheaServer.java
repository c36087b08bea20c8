package io.flotilla.peers;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;

/** One RheaKV server. Its defaults sync the Raft log, and leave the state to RocksDB. */
public final class RheaServer {
  private RheaServer() {}

  /** Takes its address, all addresses separated by commas, and a directory. */
  public static void main(String[] arguments) throws InterruptedException {
    RocksDBOptions rocks = new RocksDBOptions();
    rocks.setDbPath(arguments[2] + "/db");
    StoreEngineOptions engine = new StoreEngineOptions();
    engine.setServerAddress(JRaftUtils.getEndPoint(arguments[0]));
    engine.setRocksDBOptions(rocks);
    engine.setRaftDataPath(arguments[2] + "/raft");
    RheaKVStoreOptions options = RheaCalls.options(arguments[1]);
    options.setStoreEngineOptions(engine);
    if (!new DefaultRheaKVStore().init(options)) {
      throw new IllegalStateException("RheaKV did not start");
    }
    Thread.currentThread().join();
  }
}
