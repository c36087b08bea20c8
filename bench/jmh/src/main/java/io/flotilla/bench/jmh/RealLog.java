package io.flotilla.bench.jmh;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.base.runtime.ThreadEventLoop;
import io.flotilla.raft.wal.Wal;
import io.flotilla.raft.wal.WalConfig;
import io.flotilla.raft.wal.WalLocation;
import io.flotilla.raft.wal.WalRecord;
import io.flotilla.raft.wal.WalRecovery;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A node's log on the real disk. Used by one thread, which waits for the log's thread. */
final class RealLog implements Meter, AutoCloseable {
  private static final long STORE = 7;
  private static final long STEP_SECONDS_MAX = 60;

  private final Scratch scratch = new Scratch();
  private final ThreadEventLoop loop = new ThreadEventLoop("log", Scratch.BROKEN);
  private final FileDisk disk = Scratch.made(() -> FileDisk.open(scratch.directory()));
  private final AtomicLong bytes = new AtomicLong();
  private Wal wal = recover().wal();

  FileDisk disk() {
    return disk;
  }

  /** How many bytes the log has written. */
  long bytes() {
    return onLoop(bytes::get);
  }

  @Override
  public void count(String name, long increment) {
    if (name.equals("flotilla_wal_bytes_total")) {
      bytes.addAndGet(increment);
    }
  }

  @Override
  public void gauge(String name, double value) {}

  @Override
  public void observe(String name, double value) {}

  /** Returns when {@code records} are durable. */
  void append(List<WalRecord> records) throws InterruptedException {
    CountDownLatch durable = new CountDownLatch(1);
    wal.append(records, loop, durable::countDown);
    durable.await();
  }

  /** Closes the log and recovers it, as after a restart. */
  WalRecovery.Result reopen() {
    onLoop(() -> {
      wal.close();
      return true;
    });
    WalRecovery.Result found = recover();
    wal = found.wal();
    return found;
  }

  @Override
  public void close() {
    loop.execute(wal::close);
    loop.close();
    scratch.delete();
  }

  private WalRecovery.Result recover() {
    WalLocation home = new WalLocation(disk, "wal", STORE, List::of);
    return onLoop(() -> {
      Wal.create(home, WalConfig.DEFAULT);
      return Wal.open(home, WalConfig.DEFAULT, loop, this, Scratch.BROKEN::accept);
    });
  }

  private <T> T onLoop(Callable<T> work) {
    CompletableFuture<T> done = new CompletableFuture<>();
    loop.execute(() -> done.complete(Scratch.made(work)));
    return Scratch.made(() -> done.get(STEP_SECONDS_MAX, TimeUnit.SECONDS));
  }
}
