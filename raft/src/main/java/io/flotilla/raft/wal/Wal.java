package io.flotilla.raft.wal;

import io.flotilla.base.Meter;
import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.core.ready.FetchRequest;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The write-ahead log that all groups of a node share.
 *
 * <p>Appends that arrive while the disk is busy form one batch: one write, one sync. One batch is
 * in flight at a time. All work runs on the log loop; the public methods dispatch to it from any
 * loop. Appends from one loop become durable in order. A power loss keeps whole batches, so of an
 * append that spans batches a prefix may survive.
 *
 * <p>On a full disk appends wait in memory until space returns or {@link FullDiskCompaction} frees
 * some. After any other failure the disk's state is unknown: the log latches, notifies its listener
 * once, and never runs a callback again.
 */
public final class Wal {
  /** See {@link #keepAfter}. */
  public static final long NOTHING_KEPT = Long.MAX_VALUE;

  /** The log counts as idle after this long without a write. */
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The entries that an election may bring into the spare space, as a part of it. */
  private static final int ELECTION_SPARE_PART = 4;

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
  private final LogTrim trim;
  private final Batch batch;
  private final AppendQueue appends;

  /**
   * One pending read per peer. Leaders keep retrying while a full disk stalls the reads, so a queue
   * would grow without bound.
   */
  private final Map<Reader, Runnable> reads = new LinkedHashMap<>();

  private boolean flushQueued;
  private boolean isIdleAwaited;
  private boolean isSyncWanted;
  private boolean isFull;
  private boolean latched;

  private volatile long durableBatch;

  /** The peer that a read is for; 0 for this node. */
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
    this.trim = new LogTrim(config, tail, index, cleaner);
    this.batch = new Batch(config.maxBatchBytes());
    this.appends = new AppendQueue(config.maxRecordBytes());
  }

  /**
   * Creates an empty log at {@code location} if there is none. On the log loop, and before anything
   * records that the log exists: {@link #open} refuses a missing log.
   */
  public static void create(WalLocation location, WalConfig config) throws DiskException {
    new WalRecovery(location, config).create();
  }

  /**
   * Opens the log at {@code location}. On the log loop; blocks until everything read is also
   * synced.
   *
   * @param listener notified when the disk is full or has failed
   * @throws WalDamage if the log is incomplete or belongs to another store
   */
  public static WalRecovery.Result open(
      WalLocation location, WalConfig config, EventLoop logLoop, Meter meter, WalListener listener)
      throws DiskException, WalDamage {
    EntryReader reader = new EntryReader();
    WalRecovery.Found found = new WalRecovery(location, config).recover(reader);
    Wal wal = new Wal(config, logLoop, meter, listener, found, reader);
    wal.repeatEarlyMarks();
    return new WalRecovery.Result(wal, found.groups(), found.torn(), found.damage());
  }

  private void repeatEarlyMarks() {
    for (GroupIndex group : index.all()) {
      if (group.isMarkEarly()) {
        WalRecord mark = new WalRecord.Compacted(group.group(), group.compacted());
        enqueue(List.of(mark), logLoop, () -> {});
      }
    }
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
   * Like an empty {@link #append}, but it always writes and syncs, so it shows the disk's speed.
   */
  public void probe(EventLoop replyTo, Runnable onDurable) {
    logLoop.execute(() -> {
      isSyncWanted = true;
      enqueue(List.of(), replyTo, onDurable);
    });
  }

  /**
   * Reads contiguous entries for {@code wanted}, up to about its byte limit but at least one. Empty
   * if the first is not in the log. Any loop; sees all earlier appends from that loop. A later
   * request for the same peer and {@code group} replaces a waiting one, which is then never
   * answered.
   */
  public void read(
      GroupId group, FetchRequest wanted, EventLoop replyTo, Consumer<List<Entry>> onRead) {
    read(group, wanted, 0, replyTo, onRead);
  }

  /**
   * The same, but it also finds the last {@code coveredBytes} before a {@link WalRecord.Compacted},
   * while they are in the newest segments. They outlast a restart. Damage to them is reported, and
   * gives an empty result.
   */
  public void read(
      GroupId group,
      FetchRequest wanted,
      long coveredBytes,
      EventLoop replyTo,
      Consumer<List<Entry>> onRead) {
    Runnable task =
        () -> {
          List<Entry> entries = entries(group, wanted, coveredBytes);
          if (!latched) {
            replyTo.execute(() -> onRead.accept(entries));
          }
        };
    afterAppends(new Reader(group, wanted.peer()), task);
  }

  /**
   * Reads what a restart would find of {@code group}; empty if it has no records. Any loop; sees
   * all earlier appends from that loop.
   */
  public void reread(GroupId group, EventLoop replyTo, Consumer<Optional<RecoveredGroup>> onRead) {
    afterAppends(
        new Reader(group, 0),
        () -> {
          try {
            Optional<GroupIndex> known = index.find(group);
            Optional<RecoveredGroup> log =
                known.isPresent() ? Optional.of(reader.readAll(known.get())) : Optional.empty();
            replyTo.execute(() -> onRead.accept(log));
          } catch (DiskException broken) {
            latch(broken);
          }
        });
  }

  private void afterAppends(Reader whose, Runnable read) {
    logLoop.execute(() -> {
      reads.put(whose, read);
      serveReads();
    });
  }

  /**
   * Retains the entries of {@code group} after {@code last}, even if a {@link WalRecord.Compacted}
   * covers them; {@link #NOTHING_KEPT} releases them. Not persisted, so it does not lengthen a
   * restart. Any loop.
   */
  public void keepAfter(GroupId group, long last) {
    logLoop.execute(() -> {
      if (!latched) {
        index.find(group).ifPresent(known -> known.keepAfter(last));
        tail.unpinned();
        queueFlush();
      }
    });
  }

  /**
   * Sets whether the newest segments stay although checkpoints cover all their entries. They do at
   * first, until the log is trimmed or the disk is full. Any loop.
   */
  public void keepCovered(boolean isWanted) {
    logLoop.execute(() -> {
      if (!latched) {
        tail.keepCovered(isWanted);
        queueFlush();
      }
    });
  }

  /**
   * Gives back the space that a busy log keeps; see {@link LogTrim}. {@code then} is called on
   * {@code replyTo}, with a failure if space was lacking. One at a time. Any loop.
   *
   * @param isUrgent whether even a small gain is worth it
   */
  public void trim(boolean isUrgent, EventLoop replyTo, Consumer<Optional<DiskException>> then) {
    Consumer<Optional<DiskException>> reply = result -> replyTo.execute(() -> then.accept(result));
    logLoop.execute(() -> {
      if (isFull) {
        reply.accept(Optional.of(new DiskException.Full("the log waits for space")));
      } else if (!latched && trim.request(isUrgent, reply)) {
        queueFlush();
      }
    });
  }

  /**
   * A durable batch number that covers all acknowledged appends. Neither a crash nor a repair
   * lowers it. Any loop.
   */
  public long durableBatch() {
    return durableBatch;
  }

  /** Why a start would not find the files that this log has open, if so. On the log loop. */
  public Optional<String> fileFault() {
    return latched ? Optional.empty() : tail.fileFault();
  }

  /** See {@link WalConfig#maxWaitingBytes}. Any loop. */
  public long maxWaitingBytes() {
    return config.maxWaitingBytes();
  }

  /** Closes the files and drops pending work. On the log loop. */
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
    appends.add(records, index, replyTo, onDurable);
    if (appends.waitingBytes() > config.maxWaitingBytes()) {
      latch(new DiskException.Full(appends.waitingBytes() + " bytes wait for space in the log"));
    } else {
      queueFlush();
    }
  }

  /** Queues a flush after the appends already queued on the loop, so they share its batch. */
  private void queueFlush() {
    if (!flushQueued) {
      flushQueued = true;
      logLoop.execute(this::flush);
    }
  }

  private void flush() {
    flushQueued = false;
    boolean isProbed = isSyncWanted;
    isSyncWanted = false;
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
        claimSpace();
      }
      if (!batch.isEmpty()) {
        write();
      } else if (isProbed) {
        writeProbe();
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
   * A group must elect a leader before it serves reads, also on full disks. So the batches up to an
   * election's records may take half of the log's reserve, and then the spare space. The disk
   * counts as full meanwhile, which keeps proposals out.
   */
  private void claimSpace() throws DiskException {
    try {
      tail.claimSpace(batch.length());
    } catch (DiskException.Full full) {
      if (appends.holdsElection() && !batch.isEmpty() && !tail.isStalled() && findsRoom()) {
        write();
      }
      if (batch.isEmpty() && !tail.isStalled()) {
        appendsDurable();
        serveReads();
      }
      throw full;
    }
  }

  /** A long queue of entries stays out of the spare space, which checkpoints need to free any. */
  private boolean findsRoom() throws DiskException {
    if (tail.hasReserve(batch.length() + config.carryBytes() / 2)) {
      return true;
    }
    if (batch.length() + appends.waitingBytes() > config.spareBytes() / ELECTION_SPARE_PART) {
      return false;
    }
    while (true) {
      try {
        tail.claimSpareSpace(batch.length());
        return true;
      } catch (DiskException.Full _) {
        if (tail.isStalled() || !listener.makeRoomForElection()) {
          return false;
        }
      }
    }
  }

  private void fill() throws DiskException {
    if (!trim.addTo(batch)) {
      cleaner.addTo(batch, tail, index);
    }
    int carried = batch.isEmpty() ? 0 : batch.length();
    appends.stage(batch, index);
    cleaner.earn(batch.isEmpty() ? 0 : batch.length() - carried);
  }

  private void waitForSpace() {
    trim.end(Optional.of(new DiskException.Full("the log waits for space")));
    tail.releaseCovered();
    try {
      if (!tail.isStalled()) {
        compaction.run(appends.records(), tail, index);
      } else if (appends.holdsElection() && listener.makeRoomForElection()) {
        tail.finish(); // At once, before a checkpoint takes the room.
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

  /** The cleaner gets its credit, or probes alone would let an idle log grow without end. */
  private void writeProbe() throws DiskException {
    tail.claimSpace(BatchHeader.ALIGN);
    tail.confirm();
    cleaner.earn(BatchHeader.ALIGN);
  }

  /** Housekeeping that need not delay acknowledgements: claims space and deletes old segments. */
  private void settle() {
    if (latched || tail.isStalled()) {
      return;
    }
    try {
      tail.claimAhead();
      tail.deleteUnneeded();
      index.forgetCovered(tail.oldest().id(), tail.current().id());
      if (trim.goesOn()) {
        queueFlush();
      }
      awaitIdle();
      listener.settled();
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
   * Writes the sync watermark once the log is idle. After every batch, these marks would make up
   * half of the log and delay the next write.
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
      // The next batch carries the same watermark.
    } catch (DiskException broken) {
      latch(broken);
    }
  }

  /** Reads wait for earlier appends, which may contain the requested entries. */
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

  private List<Entry> entries(GroupId group, FetchRequest wanted, long coveredBytes) {
    Optional<GroupIndex> known = index.find(group);
    if (known.isEmpty()) {
      return List.of();
    }
    GroupIndex log = known.get();
    long from = wanted.fromIndex();
    long to = wanted.toIndexExclusive();
    try {
      List<Entry> live = reader.read(log, from, to, wanted.maxBytes());
      if (!live.isEmpty()) {
        return live;
      }
      log.covered().forgetBelow(tail.oldest().id());
      List<EntryRuns.Run> covered = log.covered().runs(from, to, coveredBytes);
      return reader.read(log, covered, from, to, wanted.maxBytes());
    } catch (DiskException failure) {
      if (failure instanceof DiskException.Unreadable && from <= log.compacted().index()) {
        // The checkpoint has all that these entries did, so the reader sends a snapshot instead.
        log.covered().clear();
        meter.count("flotilla_wal_damages_total", 1);
        listener.coveredDamaged(failure);
      } else {
        latch(failure);
      }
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
