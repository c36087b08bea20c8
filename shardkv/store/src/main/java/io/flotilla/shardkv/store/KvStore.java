package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotParts;
import io.flotilla.raft.SnapshotSink;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.raft.StateMachine;
import io.flotilla.shardkv.store.row.CheckedDirectory;
import io.flotilla.shardkv.store.row.HeadHint;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.RowSource;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The rows of one group on one node. A put is readable immediately and durable from the next
 * checkpoint. Until then, replaying the replicated log restores it.
 *
 * <p>All methods run on the group's loop and never wait for file writes, which run on a file loop.
 * Keys are at most {@link #KEY_BYTES_MAX} bytes and values {@link #VALUE_BYTES_MAX}; callers must
 * refuse larger ones. {@link StoreDamage} means that the newest checkpoint is corrupt and this
 * store must serve nothing more.
 *
 * <p>A data key must have rows in only one namespace at a time, or pages may leave it out.
 */
public interface KvStore extends CheckedDirectory {
  /** Longest key. */
  int KEY_BYTES_MAX = KeyLimits.STORED_KEY_BYTES_MAX;

  /** Longest value: the client limit plus headroom for session rows. */
  int VALUE_BYTES_MAX = KeyLimits.VALUE_BYTES_MAX + (64 << 10);

  /** The header of the checkpoint that the store was opened from or last restored. */
  SnapshotHeader recovered();

  /** The opaque metadata of that checkpoint; empty for a new store. */
  ByteString recoveredMeta();

  /**
   * The log index of the last snapshot that an earlier run of this replica began to receive, or 0.
   */
  long recoveredSnapshotIndex();

  /** See {@link StateMachine#lost}. */
  Optional<LogPosition> lost();

  /** See {@link StateMachine#regained}. */
  void regained();

  /**
   * Sets the listener for damage found by background work. It is called once, on the loop. Set it
   * before the first checkpoint.
   */
  void onDamage(Consumer<StoreDamage> listener);

  /** The row of a key, tombstones included. */
  Optional<Row> get(Namespace namespace, RowKind kind, ByteString key) throws StoreDamage;

  /**
   * Reads a row as of this call without blocking. {@code reader} is called immediately if the row
   * is in memory, otherwise later on the loop.
   *
   * @return false if too many reads are waiting; the reader is then not called
   */
  boolean read(Namespace namespace, RowKind kind, ByteString key, RowReader reader);

  /** Receives one row. */
  interface RowReader {
    /** The row, tombstones included. */
    void found(Optional<Row> row);

    /** The store is damaged or closed. */
    void lost();

    /** The row was not read, because too many others wait to be delivered. */
    default void busy() {
      lost();
    }
  }

  /**
   * Loads {@code rows} from files into memory, up to some megabytes, so that a following {@link
   * #get} does not block. Also prepares one {@link #head} for each of {@code heads}, instead of
   * those prepared earlier.
   *
   * @return false if there is nothing to wait for, or if too many reads are waiting; otherwise
   *     {@code then} is called later, once, on the loop; the store may be closed by then
   */
  boolean fetch(List<RowKey> rows, List<RowKey> heads, Runnable then);

  /** The {@link RowHead#of head} of a data row. Reads no large value. */
  Optional<RowHead> head(Namespace namespace, ByteString key) throws StoreDamage;

  /** The same, without a read of the files if a replica's {@link #hint} for the key still holds. */
  Optional<RowHead> head(Namespace namespace, ByteString key, HeadHint hint) throws StoreDamage;

  /**
   * Prepares for calls of {@link #head} with hints, at less cost than {@link #fetch}. Returns false
   * if they need a fetch all the same, because a hint that no longer holds would wait for the disk.
   */
  default boolean prepareHinted(List<RowKey> heads) {
    return false;
  }

  /**
   * What other replicas would have to read for a {@link #head}. Empty if that is cheap for them, or
   * if this store would have to wait for the disk.
   *
   * @param index the position in the log that this store has reached
   */
  Optional<HeadHint> hint(Namespace namespace, ByteString key, long index);

  /**
   * Sets the row of a key. A large value is not copied, so it should not be a slice of a much
   * larger buffer, which it would keep in memory.
   */
  void put(Namespace namespace, RowKind kind, ByteString key, Row row);

  /** Puts a live data row whose key has a live row now. That costs less than a {@link #put}. */
  default void overwrite(Namespace namespace, ByteString key, Row row) {
    put(namespace, RowKind.DATA, key, row);
  }

  /** Puts a session row that is likely to be removed soon. Its key must have no row. */
  void putBrief(Namespace namespace, ByteString key, Row row);

  /** Removes the row of a key, if any, without leaving a tombstone. */
  void remove(Namespace namespace, RowKind kind, ByteString key);

  /** Walks the rows from a key on, as they are now. */
  RowCursor scan(Namespace namespace, RowKind kind, ByteString fromInclusive);

  /** The first {@code max} live data rows of a range, as they are now. Reads no large value. */
  List<KeyHead> heads(Namespace namespace, KeyRange range, int max) throws StoreDamage;

  /** Passes on the {@link #heads} without holding them all. The action must change no row. */
  default void forEachHead(Namespace namespace, KeyRange range, int max, KeyHead.Visitor action)
      throws StoreDamage {
    heads(namespace, range, max).forEach(action::visit);
  }

  /**
   * Reads the files for a following {@link #heads}, so that it does not block. As far as the node
   * has memory for the keys, it does not pass removed keys either. {@code then} is called once on
   * the loop, possibly immediately; the store may be closed by then.
   */
  void fetchHeads(Namespace namespace, KeyRange range, int max, Runnable then);

  /**
   * Reads data rows of several namespaces as one page, without blocking. The page reflects a single
   * moment between this call and the callback, which may be immediate.
   *
   * @return false if too many reads are waiting; the reader is then not called
   */
  boolean page(Collection<Namespace> namespaces, PageQuery query, PageReader reader);

  /** Receives one page, on the loop. */
  interface PageReader {
    /** Called at the moment that the page reflects, which may be a while before {@link #found}. */
    default void chosen() {}

    /** The rows by key, at least one if any exist. {@code hasMore} means that others may follow. */
    void found(List<PageRow> rows, boolean hasMore);

    /** The store is damaged or closed, or the request was cancelled. */
    void lost();

    /** Whether the page is no longer needed. */
    default boolean isGone() {
      return false;
    }
  }

  /**
   * Passes on a sample of the live data rows, without blocking and without reading large values. A
   * key that is written meanwhile may be left out.
   */
  void sample(SampleQuery query, SampleReader reader);

  /**
   * What to sample.
   *
   * @param blocks how many blocks of files to read, apart from one in each table
   * @param chance a random number from 0 and below 1
   */
  record SampleQuery(Namespace namespace, KeyRange range, int blocks, double chance) {}

  /** Receives a sample, on the loop. */
  interface SampleReader {
    /** Each row stands for {@code weight} rows. The keys are valid only during this call. */
    void found(List<KeyHead> rows, double weight);

    /** The sample is not whole if the store was checkpointed, damaged or closed meanwhile. */
    void ended(boolean isWhole);

    /** Whether the sample is no longer needed. */
    boolean isGone();
  }

  /**
   * Runs {@code reader} over the files on the read loop, so that a later {@link #scan} of the same
   * rows does not block. {@code then} is called afterwards on the group's loop, possibly
   * immediately; the store may be closed by then.
   *
   * @return false if too many reads are waiting; then neither is called
   */
  boolean readAhead(AheadReader reader, Runnable then);

  /** Touches the rows of an upcoming scan. Its results are discarded. */
  interface AheadReader {
    /** Reads from {@code files}, which is valid only during this call. */
    void read(RowSource files) throws StoreDamage;
  }

  /** Removes all rows of a namespace immediately. The next checkpoint frees their space. */
  void dropNamespace(Namespace namespace);

  /**
   * The namespaces that may hold rows, ascending. A namespace emptied by {@link #remove} may be
   * listed until the next checkpoint.
   */
  List<Namespace> namespaces();

  /**
   * Atomically writes the current rows and {@code meta} as the new checkpoint. Later changes
   * proceed concurrently and are not included. Checkpoints are written one at a time, in order.
   */
  void checkpoint(SnapshotHeader header, ByteString meta, StateMachine.CheckpointDone done);

  /** How many checkpoints are being written or wait for their turn. */
  int checkpointsBegun();

  /** See {@link StateMachine#wantsCheckpoint}. */
  boolean wantsCheckpoint(boolean isQuiet);

  /** Counts the live data rows exactly, which the store could do only by reading its files. */
  interface LiveRows {
    /** How many a namespace has. */
    long rows(Namespace namespace);

    /** The bytes of their keys and values. */
    long bytes(Namespace namespace);
  }

  /** See {@link StateMachine#wastesSpace}. */
  boolean wastesSpace(StateMachine.Thrift thrift, LiveRows live);

  /** See {@link StateMachine#freeSpace}. */
  void freeSpace(StateMachine.Thrift thrift, LiveRows live, StateMachine.CheckpointDone done);

  /** See {@link StateMachine#room}. */
  StateMachine.Room room();

  /** Pins the newest durable checkpoint as a byte stream; see {@link StateMachine}. */
  SnapshotSource openSnapshot();

  /** Pins the newest durable checkpoint for reading its rows. */
  PinnedRows pin();

  /** Opens what is left of a damaged checkpoint that is not replaced yet. On the file loop. */
  Optional<SalvagedCheckpoint> salvage() throws DiskException, StoreDamage;

  /** Prepares to receive a snapshot; see {@link StateMachine}. */
  SnapshotSink beginRestore(SnapshotHeader header, long length);

  /** See {@link StateMachine#snapshotParts}. */
  Optional<SnapshotParts> snapshotParts();

  /**
   * Replaces rows and {@link #recovered} by the checkpoint that a sink has just committed. A
   * checkpoint still being written then fails.
   */
  void restored();

  /** The size of the store. */
  StoreStats stats();

  /** Releases the files and silently abandons a running checkpoint. No calls may follow. */
  void close();
}
