package io.flotilla.bench.measure;

import java.io.File;
import java.util.Arrays;
import java.util.SplittableRandom;

/** Loads a store with {@link Documents} in stages, and measures it after each. */
final class Growth {
  static final int OUTSTANDING = 256;

  /** A node looks for dead data every five seconds, so a shorter rest would prove nothing. */
  private static final int REST_SECONDS = 6;

  private static final long RESTING_BYTES_MAX = 1 << 20;
  private static final double GET_SECONDS = 4;

  private final Lab lab;
  private final DiskStore store;
  private long documents;
  private final long writtenAtStart;

  /**
   * The figures of a store at one size.
   *
   * @param load the puts since the stage before
   * @param writtenBytes since the store was empty
   * @param logBytes the log's files at the crash
   * @param startBytes what the start after that crash has read
   */
  record Stage(
      long documents,
      Timing load,
      long diskBytes,
      long writtenBytes,
      long logBytes,
      long startBytes,
      double startSeconds,
      Timing gets) {}

  /** Starts the empty store. */
  Growth(Lab lab, DiskStore store) throws Exception {
    this.lab = lab;
    this.store = store;
    store.start();
    writtenAtStart = Linux.diskWrittenBytes();
  }

  /** Loads up to so many documents, crashes the store, and lets it come to rest after its start. */
  Stage growTo(long count) throws Exception {
    Timing load = load(count);
    long oldPid = store.pid();
    store.stop();
    long logBytes = logBytes(store.directory().toFile());
    Linux.evict(lab.site(), store.directory());
    long readBefore = Linux.readBytes(oldPid);
    long startNanos = System.nanoTime();
    store.start();
    double startSeconds = Driver.secondsSince(startNanos);
    long startBytes = Linux.readBytes(store.pid()) - readBefore;
    rest();
    long writtenBytes = Linux.diskWrittenBytes() - writtenAtStart;
    long diskBytes = Linux.bytesIn(store.directory().toFile());
    return new Stage(
        count, load, diskBytes, writtenBytes, logBytes, startBytes, startSeconds, gets());
  }

  /** Loads up to so many documents. */
  Timing load(long count) throws Exception {
    Text.say("loading %s with %,d documents", store.getClass().getSimpleName(), count);
    long first = documents;
    documents = count;
    return Timing.ofCalls(
        count - first, OUTSTANDING, i -> Documents.put(store.client(), first + i));
  }

  /** Waits until the store has stopped writing. */
  void rest() throws InterruptedException {
    for (int quiet = 0; quiet < (lab.isSmoke ? 1 : REST_SECONDS); ) {
      long before = Linux.writtenBytes(store.pid());
      Thread.sleep(1_000);
      quiet = Linux.writtenBytes(store.pid()) - before > RESTING_BYTES_MAX ? 0 : quiet + 1;
    }
  }

  /** Random gets with all files in the page cache, after a warm-up. */
  Timing gets() throws Exception {
    Linux.cache(store.directory().toFile());
    lab.driver.warm(
        "random gets", store.pid(), seconds -> getsAmong(documents, OUTSTANDING, seconds));
    return getsAmong(documents, OUTSTANDING, GET_SECONDS);
  }

  /** Random gets among the first so many documents. */
  Timing getsAmong(long count, int outstanding, double seconds) throws Exception {
    SplittableRandom random = new SplittableRandom();
    return Timing.ofSeconds(
        lab.isSmoke ? seconds / 10 : seconds,
        outstanding,
        i -> Documents.get(store.client(), random.nextLong(count)));
  }

  /** Both stores name the files of their log alike. */
  private static long logBytes(File directory) {
    File wal = new File(directory, "wal");
    File[] logs =
        (wal.exists() ? wal : directory).listFiles(file -> file.getName().endsWith(".log"));
    return logs == null ? 0 : Arrays.stream(logs).mapToLong(File::length).sum();
  }
}
