package io.flotilla.raft.wal;

import io.flotilla.base.Meter;
import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.core.FetchRequest;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The write-ahead log of a node: what every group must not forget, in one file at a time.
 *
 * <p>Appends of all groups that wait while the disk is busy become one batch: one write, one sync.
 * One batch is in flight at a time. All work is done on the log loop; the public methods only hop
 * there, from any loop. Appends become durable in the order in which one loop made them; a power
 * loss keeps whole batches, and an append that does not fit one batch may survive in part, always a
 * prefix of its records.
 *
 * <p>On a full disk appends wait, in memory, until space returns or checkpoints have made some
 * ({@link FullDiskCompaction}). After any other failure nothing is known about what reached the
 * disk: the log is latched, its listener is told once, and no callback is called ever after.
 */
public final class Wal {
  /** See {@link #keepAfter}. */
  public static final long NOTHING_KEPT = Long.MAX_VALUE;

  /** How long nothing is written before the log is taken for idle. */
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final WalConfig config;
  // Not the node's loop: there, reads would wait for every fsync and throughput would fall.
  private final EventLoop logLoop;
  private final Meter meter;
  private final WalListener listener;
  private final LogTail tail;
  private final LogIndex index;
  private final EntryReader reader;
  private final WalCleaner cleaner;
  private final FullDiskCompaction compaction;
  private final Batch batch;
  private final AppendQueue appends;

  /** One for each reader: on a full disk they wait for days, and who waits asks again and again. */
  private final Map<Reader, Runnable> reads = new LinkedHashMap<>();

  private boolean flushQueued;
  private boolean isIdleAwaited;
  private boolean isFull;
  private boolean latched;

  /** Whether the disk has been short of space ever since the log was opened. */
  private boolean isShortSinceOpen;

  private volatile long durableBatch;

  /** Whom entries are read for. */
  private record Reader(GroupId group, int peer) {}

  private Wal(
      WalConfig config,
      EventLoop logLoop,
      Meter meter,
      WalListener listener,
      WalRecovery.Found found,
      EntryReader reader) {
    this.config = config;
    this.logLoop = logLoop;
    this.meter = meter;
    this.listener = listener;
    this.tail = found.tail();
    this.durableBatch = tail.lastBatch();
    this.index = found.index();
    this.reader = reader;
    this.cleaner = new WalCleaner(config, reader);
    this.compaction = new FullDiskCompaction(config, cleaner);
    this.batch = new Batch(config.maxBatchBytes());
    this.appends = new AppendQueue(config.maxRecordBytes());
  }

  /**
   * Makes an empty log at {@code home} if there is none. On the log loop, before anything says that
   * there should be one: a log that is gone is no new beginning.
   */
  public static void create(WalHome home, WalConfig config) throws DiskException {
    new WalRecovery(home, config).create();
  }

  /**
   * Opens the log at {@code home}. On the log loop; blocks until everything that was read is also
   * synced.
   *
   * @param listener hears when the disk is full or has failed
   * @throws WalDamage if this is not the log of that store, or not all of it
   */
  public static WalRecovery.Result open(
      WalHome home, WalConfig config, EventLoop logLoop, Meter meter, WalListener listener)
      throws DiskException, WalDamage {
    EntryReader reader = new EntryReader();
    WalRecovery.Found found = new WalRecovery(home, config).recover(reader);
    Wal wal = new Wal(config, logLoop, meter, listener, found, reader);
    wal.isShortSinceOpen = found.tail().isShortOfSpace();
    return new WalRecovery.Result(wal, found.groups(), found.torn(), found.damage());
  }

  /**
   * Makes {@code records} durable, in order; then, on {@code replyTo}, calls {@code onDurable}. Any
   * loop. An entry that does not fit {@link WalConfig#maxBatchBytes} is a broken invariant.
   */
  public void append(List<WalRecord> records, EventLoop replyTo, Runnable onDurable) {
    List<WalRecord> copy = List.copyOf(records);
    logLoop.execute(() -> enqueue(copy, replyTo, onDurable));
  }

  /**
   * Reads back what {@code wanted} asks for, without a gap; about so many bytes at most, but at
   * least one entry. Empty if the first is not in the log any more, or not yet. Any loop; sees
   * every append made before from there. A later request for the same peer of {@code group} takes
   * the place of one that still waits; only the later one is answered.
   */
  public void read(
      GroupId group, FetchRequest wanted, EventLoop replyTo, Consumer<List<Entry>> onRead) {
    Runnable task =
        () -> {
          List<Entry> entries = entries(group, wanted);
          if (!latched) {
            replyTo.execute(() -> onRead.accept(entries));
          }
        };
    logLoop.execute(
        () -> {
          reads.put(new Reader(group, wanted.peer()), task);
          serveReads();
        });
  }

  /**
   * Keeps the entries of {@code group} behind {@code last} from now on, though a {@link
   * WalRecord.Compacted} says that a checkpoint covers them; with {@link #NOTHING_KEPT} they go. A
   * restart forgets this, so it has no more to read back. Any loop.
   */
  public void keepAfter(GroupId group, long last) {
    logLoop.execute(
        () -> {
          if (!latched) {
            index.find(group).ifPresent(known -> known.keepAfter(last));
            tail.unpinned();
            queueFlush();
          }
        });
  }

  /**
   * The number of a durable batch, at or behind all appends that were answered. No crash and no
   * healing takes it back. Any loop.
   */
  public long durableBatch() {
    return durableBatch;
  }

  /** See {@link WalConfig#maxWaitingBytes}. Any loop. */
  public long maxWaitingBytes() {
    return config.maxWaitingBytes();
  }

  /** Stops for good: closes the files, forgets what waits. On the log loop. */
  public void close() {
    Check.that(logLoop.inLoop(), "the log is closed on its loop");
    latched = true;
    appends.clear();
    reads.clear();
    tail.close();
  }

  private void enqueue(List<WalRecord> records, EventLoop replyTo, Runnable onDurable) {
    if (latched) {
      return;
    }
    appends.add(records, replyTo, onDurable);
    if (appends.waitingBytes() > config.maxWaitingBytes()) {
      latch(new DiskException.Full(appends.waitingBytes() + " bytes wait for space in the log"));
    } else {
      queueFlush();
    }
  }

  /** Behind every append that is queued by now, which all go into the same batch. */
  private void queueFlush() {
    if (!flushQueued) {
      flushQueued = true;
      logLoop.execute(this::flush);
    }
  }

  private void flush() {
    flushQueued = false;
    if (latched) {
      return;
    }
    try {
      tail.finish();
      if (batch.isEmpty()) {
        appendsDurable();
        fill();
      }
      if (!batch.isEmpty() || isFull) {
        makeRoom();
      }
      if (!batch.isEmpty()) {
        write();
      }
      appendsDurable();
      serveReads();
      if (!appends.isEmpty()) {
        queueFlush();
      }
      logLoop.execute(this::settle);
    } catch (DiskException.Full full) {
      waitForSpace();
    } catch (DiskException broken) {
      // SAFETY failed-sync-is-final: nothing is acknowledged after a sync failed
      latch(broken);
    }
  }

  /** Everything that was staged is durable. */
  private void appendsDurable() {
    durableBatch = tail.watermarks().syncedThrough();
    appends.acknowledge();
  }

  /**
   * After a start on a full disk, groups must elect leaders before they serve reads. So batches may
   * take half of the log's reserve. The disk counts as full meanwhile, which keeps proposals out.
   */
  private void makeRoom() throws DiskException {
    try {
      tail.makeRoom(batch.length());
    } catch (DiskException.Full full) {
      boolean fits = tail.hasReserve(batch.length() + config.carryBytes() / 2);
      if (isShortSinceOpen && fits && !batch.isEmpty() && !tail.isStalled()) {
        write();
      }
      if (batch.isEmpty() && !tail.isStalled()) {
        appendsDurable();
        serveReads();
      }
      throw full;
    }
  }

  private void fill() throws DiskException {
    cleaner.addTo(batch, tail, index);
    int carried = batch.isEmpty() ? 0 : batch.length();
    appends.stage(batch, index);
    cleaner.earn(batch.isEmpty() ? 0 : batch.length() - carried);
  }

  private void waitForSpace() {
    try {
      if (!tail.isStalled()) {
        compaction.bring(appends.records(), tail, index);
      }
    } catch (DiskException.Full full) {
      // The next flush tries again.
    } catch (DiskException broken) {
      latch(broken);
      return;
    }
    full(true);
    flushQueued = true;
    logLoop.schedule(config.fullRetryNanos(), this::flush);
  }

  private void full(boolean now) {
    if (isFull != now) {
      isFull = now;
      meter.gauge("flotilla_wal_full", now ? 1 : 0);
      listener.full(now);
    }
  }

  private void write() throws DiskException {
    int length = batch.length();
    long begin = logLoop.nanoTime();
    tail.write(batch, index);
    meter.count("flotilla_wal_batches_total", 1);
    meter.count("flotilla_wal_bytes_total", length);
    meter.observe("flotilla_wal_sync_seconds", (logLoop.nanoTime() - begin) / 1e9);
  }

  /** What need not hold up an answer: space for later, old segments. */
  private void settle() {
    if (latched || tail.isStalled()) {
      return;
    }
    try {
      isShortSinceOpen = isShortSinceOpen && tail.isShortOfSpace();
      tail.claimAhead();
      tail.deleteUnneeded();
      awaitIdle();
      full(false);
      meter.gauge("flotilla_wal_segments", tail.segmentCount());
    } catch (DiskException.Full full) {
      if (!flushQueued) {
        waitForSpace();
      }
    } catch (DiskException broken) {
      latch(broken);
    }
  }

  /**
   * An idle log says what is synced. Said after each of the batches that come one by one, it would
   * be half of the log, and the disk busy with it when the next one comes.
   */
  private void awaitIdle() {
    if (!isIdleAwaited) {
      isIdleAwaited = true;
      long last = tail.lastBatch();
      logLoop.schedule(IDLE_NANOS, () -> markIdle(last));
    }
  }

  private void markIdle(long last) {
    isIdleAwaited = false;
    if (latched || flushQueued) {
      return;
    }
    if (tail.lastBatch() != last) {
      awaitIdle();
      return;
    }
    try {
      tail.writeIdle();
    } catch (DiskException.Full full) {
      // The next batch says the same.
    } catch (DiskException broken) {
      latch(broken);
    }
  }

  /** Reads wait for the appends before them: what they ask for may be on its way to the disk. */
  private void serveReads() {
    while (!latched
        && appends.isEmpty()
        && batch.isEmpty()
        && !tail.isStalled()
        && !reads.isEmpty()) {
      Iterator<Runnable> waiting = reads.values().iterator();
      Runnable next = waiting.next();
      waiting.remove();
      next.run();
    }
  }

  private List<Entry> entries(GroupId group, FetchRequest wanted) {
    Optional<GroupIndex> known = index.find(group);
    if (known.isEmpty()) {
      return List.of();
    }
    try {
      return reader.read(
          known.get(), wanted.fromIndex(), wanted.toIndexExclusive(), wanted.maxBytes());
    } catch (DiskException broken) {
      latch(broken);
      return List.of();
    }
  }

  private void latch(DiskException failure) {
    latched = true;
    appends.clear();
    reads.clear();
    listener.broken(failure);
  }
}
