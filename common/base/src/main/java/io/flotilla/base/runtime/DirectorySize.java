package io.flotilla.base.runtime;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The size of all files below a directory. Growth that is reported counts at once. Deletions and
 * the files of other writers count from the next walk through the directory on. Any thread.
 */
final class DirectorySize {
  private static final long PAUSE_NANOS_MIN = 100_000_000L;

  /** The pause is this many times as long as the walk, which is slow with thousands of replicas. */
  private static final int PAUSE_TIMES = 50;

  private final Path root;
  private final LongSupplier clock;
  private final AtomicLong grown = new AtomicLong();
  private final AtomicBoolean isWalking = new AtomicBoolean();
  private volatile long bytesLessGrown;
  private volatile long nextWalkNanos;

  DirectorySize(Path root, LongSupplier clock) {
    this.clock = clock;
    this.root = root;
    walk();
  }

  void grew(long bytes) {
    grown.addAndGet(bytes);
  }

  /** May block. */
  long bytes() {
    if (clock.getAsLong() - nextWalkNanos >= 0 && isWalking.compareAndSet(false, true)) {
      walk();
      isWalking.set(false);
    }
    return bytesLessGrown + grown.get();
  }

  /** What grows during the walk may count twice until the next one, which is the safe error. */
  private void walk() {
    long begin = clock.getAsLong();
    long grownBefore = grown.get();
    Sum sum = new Sum();
    try {
      Files.walkFileTree(root, sum);
      bytesLessGrown = sum.bytes - grownBefore;
    } catch (IOException unreadable) {
      // The last size stays. The next write reports the fault.
    }
    long end = clock.getAsLong();
    nextWalkNanos = end + Math.max(PAUSE_NANOS_MIN, PAUSE_TIMES * (end - begin));
  }

  private static final class Sum extends SimpleFileVisitor<Path> {
    private long bytes;

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      bytes += attributes.size();
      return FileVisitResult.CONTINUE;
    }

    /** Files are deleted during the walk. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
      return FileVisitResult.CONTINUE;
    }
  }
}
