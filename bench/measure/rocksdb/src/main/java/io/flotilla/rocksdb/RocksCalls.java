package io.flotilla.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * RocksDB inside the measuring program, which loads this class by its {@code IsolatedClient}. Puts
 * are synced in batches, as a server would gather them. One thread.
 */
public final class RocksCalls implements Closeable {
  private static final int BATCH_PUTS = 128;

  static {
    RocksDB.loadLibrary();
  }

  private final Options options =
      new Options()
          .setCreateIfMissing(true)
          .setCompressionType(CompressionType.LZ4_COMPRESSION)
          .setTableFormatConfig(
              new BlockBasedTableConfig()
                  .setBlockSize(16 << 10)
                  .setFilterPolicy(new BloomFilter(10)));
  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final WriteBatch batch = new WriteBatch();
  private final RocksDB store;

  public RocksCalls(String directory) throws RocksDBException {
    store = RocksDB.open(options, directory);
  }

  public CompletableFuture<Optional<byte[]>> get(byte[] key) throws RocksDBException {
    return CompletableFuture.completedFuture(Optional.ofNullable(store.get(key)));
  }

  /** The last put of a batch takes the time of all. */
  public CompletableFuture<Void> put(byte[] key, byte[] value) throws RocksDBException {
    batch.put(key, value);
    if (batch.count() == BATCH_PUTS) {
      store.write(synced, batch);
      batch.clear();
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Leaves the rows in memory to the log, as a crash would. */
  @Override
  public void close() throws IOException {
    try (options;
        synced;
        batch;
        store) {
      store.write(synced, batch);
    } catch (RocksDBException failure) {
      throw new IOException(failure);
    }
  }
}
