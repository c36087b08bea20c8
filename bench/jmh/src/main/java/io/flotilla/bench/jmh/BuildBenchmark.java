package io.flotilla.bench.jmh;

import io.flotilla.shardkv.store.SortedFileStore;
import io.flotilla.shardkv.store.row.Namespace;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** The cost per row of writing and syncing a new sorted file of 100,000 rows. */
public class BuildBenchmark extends NanosPerOperation {
  private static final Namespace SHARD = new Namespace(1, 1);

  private final FiledStore store = new FiledStore();

  /** Changes every row, so that all of them are written. */
  @Setup(Level.Invocation)
  public void change() {
    store.put(SHARD, 1);
  }

  /** Deletes the files. */
  @TearDown
  public void close() {
    store.close();
  }

  @Benchmark
  @OperationsPerInvocation(Payloads.KEYS)
  public SortedFileStore build() {
    store.checkpoint();
    return store.rows();
  }
}
